import { defineStore } from 'pinia'
import { computed, nextTick, ref, watch } from 'vue'
import { useFloor } from '../floor/store'
import { useSession } from '../session/store'
import { useDrafts } from '../ui/drafts'
import { remembered } from '../ui/settings'
import { now } from '../ui/time'
import { Again } from '../wire/again'
import { WireError, del, post } from '../wire/http'
import { newID } from '../wire/id'
import type { ID, LoginReply, Num, PhoneRequest } from '../wire/types'
import { insideChatApp } from './enrol/app'

/**
 * What the server gave this phone when it was enrolled. The secret takes the place of a password.
 * `invited` holds the last characters of the invitation code, and `formerly` the user's earlier numbers.
 */
export interface Phone {
  id: ID; secret: string; user: string; unit: Num; name: string; group?: Num; invited?: string; formerly?: Num[]
}
export const PHONE_KEY = 'guantong.phone'
export function storedPhone(): Phone | undefined {
  const stored = remembered<Partial<Phone>>(PHONE_KEY, {})
  return stored.secret ? stored as Phone : undefined
}
/** The enrolment that the site has ended. Its secret still raises an unverified alert. */
const FORMER_KEY = 'guantong.former_phone'
/** Set until a new phone listens to its groups. An order may have turned one of them on before. */
export const NEW_PHONE_KEY = 'guantong.new_phone'
const DUTY_KEY = 'guantong.duty'
const INVITATION_KEY = 'guantong.invitation'
/** Holds the form of an enrolment that waits for its text. */
export const STEP_KEY = 'guantong.enrolment'
/** Enough characters to recognise a code, but too few to enrol with. */
const CODE_SUFFIX_LENGTH = 4
/** Why the last enrolment ended, which the page must still say after a reload. */
const ENDED_KEY = 'guantong.phone_ended'
/** An earlier release kept one draft for all conversations. It shows in each until the user types. */
export const ANY_CHAT = 0
const LOGIN_RETRY_MS = 1000
/** How long before its expiry a session is renewed, and the pause between attempts. */
const RENEW_AHEAD_MS = 3600e3
const RENEW_RETRY_MS = 60e3
/** After these refusals the phone needs a new invitation. */
const unenrolledReasons = ['phone_revoked', 'phone_unknown']

/** Extracts the invitation code from scanned or pasted text: https://host/m#CODE, or CODE alone. */
export const codeIn = (text: string): string => /(?:#|^\s*)([\w-]{6,})\s*$/.exec(text)?.[1] ?? ''

/** Whose phone this is. It is enrolled once by an invitation and logs in by itself from then on. */
export const useAccount = defineStore('account', () => {
  const session = useSession()
  const phone = ref(storedPhone())
  /** The user that the same person has enrolled as anew. Their unsent items go on under that name. */
  const heir = ref<string>()
  const ended = remembered<Partial<Phone>>(FORMER_KEY, {})
  const former = ref<Phone | undefined>(ended.secret ? ended as Phone : undefined)
  function keepFormer(p: Phone | undefined): void {
    former.value = p
    if (p) localStorage.setItem(FORMER_KEY, JSON.stringify(p)); else localStorage.removeItem(FORMER_KEY)
  }
  const drafts = useDrafts()
  if (phone.value) { // the page opens without a log-in too
    drafts.open(phone.value.user)
    drafts.adopt('chats', 'guantong.draft', (text) => ({ [ANY_CHAT]: text }))
    drafts.adopt('chats', 'guantong.drafts')
    drafts.adopt('field report', 'guantong.report')
  }
  /** An opened, unused invitation. The request ID lets a retry after a lost reply succeed without a second use. */
  const invitation = ref(remembered<{ code: string; request: ID }>(INVITATION_KEY, { code: '', request: '' }))
  const fault = ref(phone.value ? '' : localStorage.getItem(ENDED_KEY) ?? '')
  /** The user looks at a new invitation. The present enrolment lasts until that one has succeeded. */
  const switching = ref(false)
  const entering = ref(false)
  /** The site refuses this phone's user for now. The phone keeps trying, since that can be undone. */
  const disabled = ref(false)
  /** The duty room's telephone number. It outlasts the enrolment: a revoked phone needs it most. */
  const duty = ref(localStorage.getItem(DUTY_KEY) ?? '')
  watch(() => session.site, (site) => {
    if (!site) return
    duty.value = site.duty_number ?? ''
    localStorage.setItem(DUTY_KEY, duty.value)
  })
  const unit = computed(() => session.unit || phone.value?.unit || 0)

  /** Takes the code out of the address, where others could read it. A chat app must pass it on to the browser. */
  function open(address: Location): void {
    const code = codeIn(address.hash)
    if (!code) return
    if (code.slice(-CODE_SUFFIX_LENGTH) !== phone.value?.invited) invite(code) // people scan their code again to open the page
    if (!insideChatApp()) history.replaceState(null, '', address.pathname)
  }
  function invite(code: string): void {
    if (code === invitation.value.code) return
    invitation.value = { code, request: newID() }
    localStorage.setItem(INVITATION_KEY, JSON.stringify(invitation.value))
  }
  /** Forgets the opened invitation. */
  function decline(): void {
    invitation.value = { code: '', request: '' }
    for (const key of [INVITATION_KEY, STEP_KEY]) localStorage.removeItem(key)
  }

  /** Whether the site has lost the enrolment, as by a restore. Its unsent items then wait for the same person. */
  const mayReturn = (): boolean => !!former.value && localStorage.getItem(ENDED_KEY) === 'phone_unknown'
  function keep(p: Phone): void {
    localStorage.setItem(PHONE_KEY, JSON.stringify(p))
    phone.value = p
    keepFormer(undefined)
    drafts.open(p.user)
  }
  /** `samePerson`: the present user, who is self-named, becomes the one who enrols. */
  async function enrol(who: Omit<PhoneRequest, 'code'>, samePerson = false): Promise<void> {
    const { code, request } = invitation.value
    const earlier = samePerson ? phone.value : undefined
    const replaces = earlier && { id: earlier.id, secret: earlier.secret }
    const keptGroup = earlier && Number(useFloor().selected[0])
    const fresh = await post<Phone>('/phones', { code, ...who, replaces }, request)
    const staysOwner = phone.value && (samePerson || fresh.user === phone.value.user)
    if (phone.value) { quit(staysOwner ? fresh.user : undefined); await nextTick() } // the last user's data goes first
    else if (mayReturn() && former.value?.name === fresh.name) heir.value = fresh.user
    localStorage.setItem(NEW_PHONE_KEY, '')
    const formerly = earlier && [...earlier.formerly ?? [], earlier.unit]
    keep({ ...fresh, invited: code.slice(-CODE_SUFFIX_LENGTH), formerly, group: keptGroup || fresh.group })
    leaveInvitation()
  }
  function leaveInvitation(): void { decline(); switching.value = false; fault.value = '' }
  /** Shows why a step of the enrolment has failed. */
  function fail(err: unknown): void {
    fault.value = err instanceof WireError ? err.reason : 'internal'
    if (fault.value.startsWith('invitation_')) decline()
  }
  // The user gets another unit by a merge of two entries, or with a dialled number.
  watch(() => session.me?.unit.number, () => {
    const [p, u] = [phone.value, session.me?.unit]
    if (!p || !u || session.name !== p.user || u.number === p.unit) return
    keep({ ...p, unit: u.number, name: u.name, formerly: [...p.formerly ?? [], p.unit] })
  })

  const retry = new Again(() => void enter())
  /** Logs the phone in at whichever node answers. Retries later if that fails. */
  async function enter(): Promise<void> {
    if (!phone.value || entering.value) return
    entering.value = true
    const { id, secret } = phone.value
    try {
      await session.admit(await post<LoginReply>('/phones/session', { id, secret }))
      retry.done()
      disabled.value = false
    } catch (err) {
      disabled.value ||= err instanceof WireError && err.reason === 'user_disabled'
      const isCurrent = id === phone.value?.id // the phone may have enrolled anew meanwhile
      if (isCurrent && err instanceof WireError && unenrolledReasons.includes(err.reason)) forgetEnrolment(err.reason)
      else retry.after(LOGIN_RETRY_MS)
    } finally { entering.value = false }
  }
  let renewedAt = 0
  watch(now, (at) => {
    if (session.phase !== 'ready' || !session.expires) return
    if (session.expires - at > RENEW_AHEAD_MS || Date.now() - renewedAt < RENEW_RETRY_MS) return
    renewedAt = Date.now()
    void enter()
  })
  /** Removes the phone's identity and logs out. wipe.ts then deletes the user's data. */
  function forgetEnrolment(why = '', nextUser?: string): void {
    retry.stop()
    drafts.dropAll()
    heir.value = nextUser
    localStorage.removeItem(PHONE_KEY)
    keepFormer(why ? phone.value : undefined)
    phone.value = undefined
    disabled.value = false
    fault.value = why
    localStorage.setItem(ENDED_KEY, why)
    session.out(why)
  }
  /** Ends the enrolment at the user's wish. Tells the site if possible, so that it no longer counts on this phone. */
  function quit(nextUser?: string): void {
    if (phone.value) void del(`/phones/${phone.value.id}`).catch(() => undefined)
    forgetEnrolment('', nextUser)
  }
  return {
    phone, former, heir, invitation, fault, switching, entering, disabled, duty, unit,
    open, invite, decline, leaveInvitation, enrol, fail, enter, quit, mayReturn,
  }
})
