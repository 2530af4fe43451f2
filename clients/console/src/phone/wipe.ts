import { watch } from 'vue'
import { useFloor } from '../floor/store'
import { PHONE_KEY, storedPhone, useAccount, type Phone } from './account'
import { useEnded } from './ended'
import { useFeed } from './feed'
import { wipeKept } from './map/kept'
import { useNotices } from './notices'
import { useOutbox } from './outbox/store'
import { dropUnfinishedNotes } from './outbox/unfinished'
import { useReporting } from './reporting'
import { useView } from './view'

/** The stored keys about the user, besides their choice of groups. */
const OWNERS_KEYS = ['call', 'emergency_talks', 'self_named'].map((name) => `guantong.${name}`)

/** Deletes all of a user's data when their enrolment ends, since the phone may be in a stranger's hands. */
export function wipeAfterOwner(): void {
  const [account, outbox, ended] = [useAccount(), useOutbox(), useEnded()]
  let last = account.phone ?? account.former
  watch(() => account.phone, (phone, before) => {
    if (phone || !before) return
    last = before
    wipe(before)
  })
  // This is a rule, not a step of the wipe, so it also holds after a reload and for an SOS from the enrolment's page.
  watch([() => account.phone, () => outbox.kept], () => {
    const owners = [account.phone?.user, storedPhone()?.user, account.heir] // another tab may have enrolled
    const all = outbox.kept
    for (const item of all.filter((i) => !i.by || !owners.includes(i.by))) {
      const writer = item.by === last?.user || !item.by ? last : undefined
      if (account.heir && writer) { void outbox.handOver(item, account.heir); continue }
      if (account.mayReturn() && item.task.kind !== 'alert') continue
      const recalled = all.some(({ task }) => task.kind === 'recall' && task.alert === item.id)
      if (!recalled) ended.salvage(item, writer)
      void outbox.discard(item.id)
    }
  }, { immediate: true })
  // Another tab of this page still has the user's data in its memory.
  window.addEventListener('storage', (e) => {
    if (e.key === PHONE_KEY && storedPhone()?.id !== account.phone?.id) location.reload()
  })
}

function wipe({ user }: Phone): void {
  void wipeKept()
  void useNotices().wipe()
  void useFeed().wipe()
  void useReporting().wipe()
  void dropUnfinishedNotes()
  useFloor().emergencyTalks.clear()
  Object.assign(useView(), { chat: undefined, sheet: '' })
  if (useAccount().heir === user) return
  for (const key of Object.keys(localStorage)) {
    if (OWNERS_KEYS.includes(key) || key === `guantong.talks.${user}`) localStorage.removeItem(key)
  }
}
