import { defineStore } from 'pinia'
import { computed, ref } from 'vue'
import { useRecord } from '../../record/store'
import { useSession } from '../../session/store'
import { attempt } from '../../ui/fault'
import { now } from '../../ui/time'
import { all, del, post } from '../../wire/http'
import type { EnrolledPhone, PhoneInvitation, PhoneInvitationRequest } from '../../wire/types'

/** A team's phones often enrol together, so their events share one reload. */
const DEBOUNCE_MS = 300

/** Invitations of phones, and who has enrolled. They are read while a dialog shows them. */
export const useInvitations = defineStore('invitations', () => {
  const session = useSession()
  const invitations = ref<PhoneInvitation[]>([])
  const phones = ref<EnrolledPhone[]>([])
  const followers = ref(0)
  const mayInvite = computed(() => session.has('patch') || session.has('admin_users'))
  const open = computed(() => invitations.value.filter((i) => !i.revoked && i.ends > now.value && i.used < i.uses))
  const enrolled = computed(() => phones.value.filter((p) => !p.revoked && (!p.ends || p.ends > now.value)))

  async function load(): Promise<void> {
    [invitations.value, phones.value] = await Promise.all([
      all<PhoneInvitation>('/phones/invitations'), all<EnrolledPhone>('/phones?limit=500'),
    ])
  }
  let timer: ReturnType<typeof setTimeout> | undefined
  useRecord().watch((ev) => {
    if (!followers.value || !['phone', 'phone_invitation'].includes(ev.type)) return
    clearTimeout(timer)
    timer = setTimeout(() => void load().catch(() => undefined), DEBOUNCE_MS) // the next event tries again
  })
  /** Keeps both lists up to date until the returned function is called. */
  function follow(): () => void {
    followers.value++
    void attempt(load)
    return () => { followers.value-- }
  }
  async function invite(q: PhoneInvitationRequest): Promise<PhoneInvitation> {
    const created = await post<PhoneInvitation>('/phones/invitations', q)
    invitations.value = [created, ...invitations.value.filter((i) => i.id !== created.id)]
    return created
  }
  async function withdraw(i: PhoneInvitation): Promise<void> { await del(`/phones/invitations/${i.id}`); await load() }
  async function revoke(p: EnrolledPhone): Promise<void> { await del(`/phones/${p.id}`); await load() }
  return { invitations, phones, open, enrolled, mayInvite, follow, invite, withdraw, revoke }
})
