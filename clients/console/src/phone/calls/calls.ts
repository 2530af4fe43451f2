import { defineStore } from 'pinia'
import { computed, reactive, ref, watch } from 'vue'
import { useLink } from '../../session/link'
import { WireError, post } from '../../wire/http'
import { newID } from '../../wire/id'
import type { CallInfo, ID, Num } from '../../wire/types'
import { useAccount } from '../account'
import { useFeed } from '../feed'
import { stayIn } from './audio'

const OWN_KEY = 'guantong.call'
const MUTED_KEY = 'guantong.call_muted'
/** A new link brings the live calls by itself. Our call is over if it isn't among them after this time. */
const RETURN_MS = 5000
const WHY_UNCONNECTED: Record<string, string | undefined> = { busy: 'busy', no_way: 'no_live_way' }

/** The phone's private calls, and the calls into a group by which a roll-call asks for its user. */
export const usePhoneCalls = defineStore('phone-calls', () => {
  const [link, account, feed] = [useLink(), useAccount(), useFeed()]
  const live = reactive(new Map<ID, CallInfo>())
  /** The call that this phone has placed or answered. A call at the user's other device isn't heard here. */
  const ownID = ref<ID>(localStorage.getItem(OWN_KEY) ?? '')
  watch(ownID, (id) => localStorage.setItem(OWN_KEY, id))
  const own = computed(() => live.get(ownID.value))
  /** Whom the user is calling, until the server has answered. */
  const dialling = ref<Num>()
  /** Why the last call failed or broke off. */
  const failure = ref<{ why: string; call: Partial<CallInfo> }>()
  const muted = ref(localStorage.getItem(MUTED_KEY) === 'true') // a reload must not open the microphone
  watch(muted, (is) => localStorage.setItem(MUTED_KEY, String(is)))
  /** The calls that the user has ended. The server is told again if it still has one. */
  const dropped = reactive(new Set<ID>())
  const answered = reactive(new Set<ID>())

  /** The system's own calls are for the user's telephone: this page shows their reason itself. */
  const ringsHere = (c: CallInfo) => c.to === account.unit && c.by !== 'system' && c.id !== ownID.value
    && !dropped.has(c.id) && !answered.has(c.id)
    && (c.state === 'ringing' || (c.state === 'dialling' && !!c.by))
  const ringing = computed(() => [...live.values()].filter(ringsHere))
  const reasonOf = (err: unknown) => (err instanceof WireError ? err.reason : 'internal')
  const tellEnd = (id: ID) => void post(`/calls/${id}/hang`).catch(() => undefined)

  function hang(id = ownID.value): void {
    if (!id) return
    if (id === ownID.value) [ownID.value, dialling.value] = ['', undefined]
    dropped.add(id)
    feed.hear(id) // it isn't missed
    tellEnd(id)
  }
  function begin(id: ID): void {
    if (own.value) hang()
    ;[ownID.value, failure.value, muted.value] = [id, undefined, false]
  }
  function fail(why: string, call: Partial<CallInfo>): void {
    hang() // after a lost reply the call may exist
    failure.value = { why, call }
  }
  async function place(to: Num): Promise<void> {
    const [id, call] = [newID(), { from: account.unit, to }]
    if (!link.up) { failure.value = { why: 'unreachable', call }; return }
    begin(id)
    dialling.value = to
    try {
      const placed = await post<CallInfo>('/calls', { to }, id)
      if (ownID.value === id && !live.has(id)) take(placed)
    } catch (err) { if (ownID.value === id) fail(reasonOf(err), call) }
  }
  /** Returns whether the server has the answer. It ends a call into a group. */
  async function answer(c: CallInfo): Promise<boolean> {
    if (c.group) answered.add(c.id); else begin(c.id)
    try {
      await post(`/calls/${c.id}/answer`)
      return true
    } catch (err) {
      const replyLost = err instanceof WireError && !err.status && own.value?.state === 'answered' && !c.group
      if (replyLost) return true
      answered.delete(c.id)
      if (ownID.value === c.id) ownID.value = ''
      failure.value = { why: reasonOf(err), call: c }
      return false
    }
  }

  let returning: ReturnType<typeof setTimeout> | undefined
  function take(c: CallInfo): void {
    const wasConnected = ['answered', 'held'].includes(live.get(c.id)?.state ?? '')
    if (c.id === ownID.value) { dialling.value = undefined; clearTimeout(returning) }
    if (c.state !== 'ended') {
      if (c.from === account.unit || c.to === account.unit) live.set(c.id, c)
      if (dropped.has(c.id)) tellEnd(c.id)
      return
    }
    live.delete(c.id)
    dropped.delete(c.id)
    answered.delete(c.id)
    if (c.id !== ownID.value) return
    ownID.value = ''
    if (!wasConnected) failure.value = { why: WHY_UNCONNECTED[c.cause ?? ''] ?? 'no_answer', call: c }
    else if (c.cause === 'failed' || c.cause === 'node_lost') failure.value = { why: 'lost', call: c }
  }
  link.on('call', (m) => take(m as unknown as CallInfo))
  watch(() => link.up, (up) => {
    clearTimeout(returning)
    const call = own.value
    if (up && call) returning = setTimeout(() => { if (own.value === call) fail('lost', call) }, RETURN_MS)
    if (!up) for (const id of [...live.keys()]) if (id !== ownID.value) live.delete(id)
  }, { flush: 'sync' })

  const talk = computed(() => (own.value?.state === 'answered' ? own.value.talk : undefined))
  const seated = stayIn(() => talk.value, () => (own.value?.floor ? undefined : !muted.value),
    (why) => fail(why, own.value ?? {}))
  return { own, dialling, failure, muted, ringing, talk, seated, place, answer, hang }
})
