import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import { useSession } from '../session/store'
import { remembered } from '../ui/settings'
import { now } from '../ui/time'
import { Again } from '../wire/again'
import { WireError, del, post } from '../wire/http'
import { newID } from '../wire/id'
import type { ID, LoginReply, Num } from '../wire/types'

/** What the server gave this phone when it was enrolled. The secret takes the place of a password. invited: the code's end. */
export interface Phone { id: ID; secret: string; user: string; unit: Num; name: string; group?: Num; invited?: string }
const KEPT = 'guantong.phone'
const DUTY = 'guantong.duty'
const CODE = 'guantong.invitation'
/** So many characters of a code tell it from others, and enrol nobody. */
const TAIL = 4
const LOGIN_AGAIN_MS = 1000
/** A session is given another term before it ends, and tried again so often. */
const AHEAD_MS = 3600e3
const RENEW_MS = 60e3
/** The server knows the phone no longer: it needs a new invitation. */
const over = ['phone_revoked', 'phone_unknown']

/** The code in what the camera or a chat brought: a whole link, or the code alone. */
export const codeIn = (text: string): string => /(?:#|^\s*)([\w-]{6,})\s*$/.exec(text)?.[1] ?? ''

/** Whose phone this is. It is enrolled once by an invitation and logs in by itself from then on. */
export const useAccount = defineStore('account', () => {
  const session = useSession()
  const kept = remembered<Partial<Phone>>(KEPT, {})
  const phone = ref<Phone | undefined>(kept.secret ? kept as Phone : undefined)
  /** An invitation that was opened and not used yet, with the ID of the request: an answer that was lost uses it up only once. */
  const invitation = ref(remembered<{ code: string; request: ID }>(CODE, { code: '', request: '' }))
  const fault = ref('')
  const entering = ref(false)
  /** The site refuses this phone's user for now. The phone keeps trying, since that can be undone. */
  const disabled = ref(false)
  /** The duty room's telephone number. It outlasts the enrolment: a revoked phone needs it most. */
  const duty = ref(localStorage.getItem(DUTY) ?? '')
  watch(() => session.site, (site) => {
    if (!site) return
    duty.value = site.duty_number ?? ''
    localStorage.setItem(DUTY, duty.value)
  })
  const unit = computed(() => session.unit || phone.value?.unit || 0)

  /** Takes the code out of the address, where others could read it. */
  function open(address: Location): void {
    const code = codeIn(address.hash)
    if (!code) return
    if (code.slice(-TAIL) !== phone.value?.invited) invite(code) // people scan their code again to open the page
    history.replaceState(null, '', address.pathname)
  }
  function invite(code: string): void {
    if (code === invitation.value.code) return
    invitation.value = { code, request: newID() }
    localStorage.setItem(CODE, JSON.stringify(invitation.value))
  }
  function decline(): void { invitation.value = { code: '', request: '' }; localStorage.removeItem(CODE) }

  async function enrol(name: string): Promise<void> {
    fault.value = ''
    const { code, request } = invitation.value
    try {
      const fresh = { ...await post<Phone>('/phones', { code, name }, request), invited: code.slice(-TAIL) }
      localStorage.setItem(KEPT, JSON.stringify(fresh))
      phone.value = fresh
      decline()
    } catch (err) {
      fault.value = err instanceof WireError ? err.reason : 'internal'
      if (fault.value.startsWith('invitation_')) decline()
    }
  }

  const again = new Again(() => void enter())
  /** Logs the phone in, at whichever node answers; without a link later. */
  async function enter(): Promise<void> {
    if (!phone.value || entering.value) return
    entering.value = true
    try {
      await session.admit(await post<LoginReply>('/phones/session', { id: phone.value.id, secret: phone.value.secret }))
      again.done()
      disabled.value = false
    } catch (err) {
      disabled.value ||= err instanceof WireError && err.reason === 'user_disabled'
      if (err instanceof WireError && over.includes(err.reason)) leave(err.reason)
      else again.after(LOGIN_AGAIN_MS)
    } finally { entering.value = false }
  }
  let renewed = 0
  watch(now, (at) => {
    if (session.phase !== 'ready' || !session.expires || session.expires - at > AHEAD_MS || Date.now() - renewed < RENEW_MS) return
    renewed = Date.now()
    void enter()
  })
  /** The phone is nobody's any more. What was written on it stays. */
  function leave(why = ''): void {
    again.stop()
    localStorage.removeItem(KEPT)
    phone.value = undefined
    disabled.value = false
    fault.value = why
    session.out(why)
  }
  /** Its user gives the phone up. The site is told if there is a link, so that no order waits for it. */
  function quit(): void {
    if (phone.value) void del(`/phones/${phone.value.id}`).catch(() => undefined)
    leave()
  }
  return { phone, invitation, fault, entering, disabled, duty, unit, open, invite, decline, enrol, enter, quit }
})
