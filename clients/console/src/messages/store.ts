import { defineStore } from 'pinia'
import { computed, effectScope, reactive, ref, shallowReactive, watch } from 'vue'
import { entryOf } from '../groups/orders'
import { i18n } from '../i18n'
import { dutyRoomOf, inBook, siteOf, undialled } from '../record/find'
import { FLASH_MS, hereSince } from '../record/inbox'
import { useRecord } from '../record/store'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { isElsewhere } from '../sites/person'
import { useDraft } from '../ui/draft'
import { useDrafts } from '../ui/drafts'
import { explain } from '../ui/fault'
import { serverTime } from '../ui/time'
import { toast } from '../ui/toast'
import { useVoice } from '../voice/store'
import { post, WireError } from '../wire/http'
import { newID } from '../wire/id'
import type { Attachment, HeldMessage, Message, Num, Precedence, Receipt, ReceiptState } from '../wire/types'
import { awaitsDelivery, isOrdinary, isUrgent, receiptStates, type ShownMessage } from './message'
import { isTakenAtDesk, readerOf, waitsForReader } from '../record/inbox'
import { isProvisional } from '../record/provisional'
import { keepUnsent } from './unsent'
import type { Writing } from './writing'
import { blank, isBlank } from './writing'

// A message is first a Writing: the content of a thread's input field. Sending makes it a Draft, the request's
// body, which is Outgoing until the site has it. A node without a quorum holds it in between.

export interface Draft {
  to: Num[]; text: string; attachments: Attachment[]; precedence: Precedence; lifetime: number; sign: boolean; real?: boolean
}
/**
 * A message that the server hasn't accepted yet. aside: its thread isn't visible where it was written, so a
 * toast reports the result. written: the content to restore if the message is refused.
 */
export interface Outgoing { id: string; draft: Draft; at: number; error?: unknown; trying: boolean; held?: boolean; aside?: boolean; written?: Writing }

/** The last four digits of a temporary group's number start here. */
const FIRST_TEMPORARY = 9000
/** The thread number of a message that is being written to several recipients. */
const TO_SEVERAL = 0
const RETRY_MS = 2000
/** How often a flash message sounds until somebody has looked at it. */
const FLASH_REPEAT_MS = 5000
/** By this time after a connect, the page has loaded what the node has. */
const RESEND_DELAY_MS = 3000
/** Faults of a refused message. The site remembers its ID with the refusal, so a retry needs a new ID. */
const refusals = ['bad_request', 'not_allowed', 'not_found', 'conflict']
const flash: Precedence[] = ['flash-override', 'flash']

const draftOf = (m: Message): Draft =>
  ({
    to: m.to, text: m.text, attachments: m.attachments ?? [], precedence: m.precedence, lifetime: m.lifetime ?? 0,
    sign: !!m.sign, real: m.real,
  })

/** Threads by partner, unread messages, and messages on their way to the server. */
export const useMessages = defineStore('messages', () => {
  const record = useRecord()
  const session = useSession()
  const voice = useVoice()
  const link = useLink()
  const outgoing = reactive(new Map<string, Outgoing>())
  /** Our messages and calls for help that only a node without a quorum had. They outlast a move to another node. */
  const held = reactive(new Map<string, ShownMessage>())
  /** The number of the open thread. */
  const current = ref<Num>()
  /** The results of a search, which are shown in place of a thread. */
  const found = ref<Message[]>()
  /** A message to several recipients is being written, in place of a thread. */
  const [several] = useDraft('to several', () => false)
  const [severalTo] = useDraft<Num[]>('recipients', () => [])
  function open(n: Num | undefined): void { several.value = false; found.value = undefined; current.value = n }
  /** The thread whose field is to take the cursor as soon as it is shown. */
  const cursorTo = ref<Num>()
  function writeTo(n: Num): void { open(n); cursorTo.value = n }
  function toSeveral(to: Num[]): void {
    severalTo.value = to
    several.value = true
    found.value = undefined
    cursorTo.value = TO_SEVERAL
  }
  /** Unfinished messages by thread. Uploads go on while the writer looks elsewhere. */
  const writings = shallowReactive(new Map<Num, Writing>())
  const scope = effectScope() // a draft mustn't end with the component that first asks for it
  function writing(thread: Num): Writing {
    if (!writings.has(thread)) scope.run(() => writings.set(thread, useDraft(`message ${thread}`, blank)[0].value))
    return writings.get(thread)!
  }
  // A refused text has its warning after a reload, before its thread is opened.
  watch(() => session.name, () => {
    for (const name of [...useDrafts().texts.keys()]) if (/^message \d+$/.test(name)) writing(Number(name.split(' ')[1]))
  }, { immediate: true })
  keepUnsent(outgoing)
  function abortUploads(): void { for (const w of writings.values()) for (const i of w.items) i.source?.abort.abort() }

  const ownNumbers = computed(() => [session.unit, session.position?.number].filter((n): n is number => !!n))
  const isMine = (m: Message): boolean => m.from === session.unit || (!!m.by && m.by === session.name)
  /** The threads of a message: its groups, and for direct messages the other party. */
  function threadsOf(m: Message): Num[] {
    // Two duty rooms have one conversation, whoever sits there.
    if (m.duty_room && m.from_position && isElsewhere(m.from_position) && !m.passed_on) return [dutyRoomOf(siteOf(m.from_position))]
    const out = new Set<Num>()
    // Another site's message may also go to numbers that aren't known here.
    const known = (m.to ?? [])
      .filter((n) => siteOf(n) === session.site?.number || !isUnknown(n))
    const toAreaFromElsewhere = isElsewhere(m.from) && m.to.some((n) => isElsewhere(n) && isEndedGroup(n))
    for (const to of known.length ? known : m.to ?? []) {
      const fromOtherToUs = ownNumbers.value.includes(to) && !isMine(m) && !!m.from
      out.add(fromOtherToUs || (toAreaFromElsewhere && !record.groups.has(to)) ? m.from : to)
    }
    // A text from outside is always in its sender's thread, so that dispatchers at other positions can answer.
    if (m.outside && m.from) out.add(m.from)
    return [...new Set([...out].map(record.currentNumber))]
  }

  const threads = computed(() => {
    const map = new Map<Num, Message[]>()
    for (const m of record.messages.values()) for (const t of threadsOf(m)) {
      const l = map.get(t)
      if (l) l.push(m); else map.set(t, [m])
    }
    for (const m of held.values()) if (!record.messages.has(m.id)) for (const t of threadsOf(m)) {
      const l = map.get(t)
      if (l) l.push(m); else map.set(t, [m])
    }
    for (const l of map.values()) l.sort((a, b) => a.hlc - b.hlc || a.seq - b.seq) // hlc: hybrid logical clock
    return map
  })

  /** The number under which we send receipts: our position, unless we have none or only our unit is addressed. */
  function recipientOf(m: Message): Num | undefined {
    const desk = session.position?.number
    const onlyToOurUnit = m.to.includes(session.unit) && !(desk && m.to.includes(desk))
    if (onlyToOurUnit) return session.unit
    return desk || session.unit || undefined
  }
  /** The furthest receipt, as a position or as a person. */
  function receiptOf(m: Message, n: Num | undefined): Receipt | undefined {
    const own = (k: Num | undefined) => (k ? record.receipts.get(m.id)?.get(k) : undefined)
    const asRecipient = own(n)
    const asMember = m.to.some((t) => record.groups.has(t)) ? own(session.unit) : undefined
    if (!asRecipient || !asMember) return asRecipient ?? asMember
    return receiptStates.indexOf(asMember.state) > receiptStates.indexOf(asRecipient.state) ? asMember : asRecipient
  }
  const reached = (r: Receipt | undefined, s: ReceiptState) => !!r && receiptStates.indexOf(r.state) >= receiptStates.indexOf(s)
  const isTemporaryGroup = (n: Num) => !inBook(n) && !undialled(n) && n % 10000 >= FIRST_TEMPORARY
  const isUnknown = (n: Num) => ![record.groups, record.units, record.positions].some((table) => table.has(n))
  /** A temporary group vanishes soon after its end, but its messages must still be read. */
  const isEndedGroup = (n: Num) => isTemporaryGroup(n) && isUnknown(n)
  const threadName = (n: Num) => (isEndedGroup(n) ? i18n.global.t('messages.ended_group') : record.nameOf(n))
  /** A dispatcher sees every group, but a colleague's call-off is only for those who were ordered. */
  function callsOthersOff(m: Message): boolean {
    const order = m.calls_off && session.has('talk_anywhere') && record.rollcalls.get(m.calls_off)
    return !!order && record.people.get(m.by ?? '') === m.from && !entryOf(order, session.unit)
  }
  /** Addressed to us, our position, or a group. Other positions' messages are theirs to read. */
  const concernsUs = (m: Message) => m.to.some((t) =>
    ownNumbers.value.includes(t) || ((record.groups.has(t) || isEndedGroup(t)) && !callsOthersOff(m)))
  /** What one dispatcher has taken is settled for all of them. */
  const lacks = (m: Message, s: ReceiptState) =>
    !isMine(m) && !(isTakenAtDesk(m) && session.has('talk_anywhere')) && !reached(receiptOf(m, recipientOf(m)), s)
  const lacksReadReceipt = (m: Message) => concernsUs(m) && lacks(m, 'read')
  /** Messages whose read receipt was sent from here. The record may not have it yet. */
  const markedRead = reactive(new Set<string>())
  const unread = (m: ShownMessage) => !m.held && !markedRead.has(m.id) && lacksReadReceipt(m)
  /** An order can be confirmed on its list too, and its message then gets no receipt. */
  function isConfirmedOrder(m: Message): boolean {
    const order = record.rollcalls.get(m.order ?? '')
    return !!order && entryOf(order, session.unit)?.state === 'answered'
  }
  const mustSign = (m: ShownMessage) => !m.held && !!m.sign && lacks(m, 'signed') && !isConfirmedOrder(m)
  const unreadCount = (n: Num) => (threads.value.get(n) ?? []).filter(unread).length
  const unsigned = computed(() => [...record.messages.values()].filter((m) => !m.expired && mustSign(m) && m.to.some((t) => ownNumbers.value.includes(t))))

  /** Messages that somebody has looked at here. They are silent even if the receipt wasn't sent. */
  const silenced = reactive(new Set<string>())
  /**
   * An unread text from outside is marked as read only by its own button, since it may be missed in an open
   * thread. For dispatchers, so is a plea, and a text to the duty room.
   */
  const needsButton = (m: Message) => waitsForReader(m) && !isOrdinary(m) && (!!m.outside || session.has('talk_anywhere'))
  const isOld = (m: Message) => (serverTime() ?? 0) - hereSince(m.at, m.came) >= FLASH_MS
  const soundsRepeatedly = (m: Message) =>
    (flash.includes(m.precedence) && !isOld(m)) || (!!m.plea && !session.has('talk_anywhere'))
  /** Flash messages (特提) that nobody has looked at, and pleas if the user isn't a dispatcher. They sound repeatedly. */
  const sounding = computed(() => [
    ...record.messages.values(), ...[...held.values()].filter((m) => !record.messages.has(m.id)),
  ].filter((m) => soundsRepeatedly(m) && !m.expired && !silenced.has(m.id) && lacksReadReceipt(m)))
  let flashTimer: ReturnType<typeof setInterval> | undefined
  watch(() => sounding.value.length > 0, (on) => {
    clearInterval(flashTimer)
    if (on) flashTimer = setInterval(() => voice.tones.sound('message'), FLASH_REPEAT_MS)
  })

  async function receipt(m: Message, state: ReceiptState): Promise<void> {
    const recipient = recipientOf(m)
    if (!recipient || isMine(m) || reached(receiptOf(m, recipient), state)) return
    if (state === 'read') markedRead.add(m.id)
    await post(`/messages/${m.id}/receipts`, { recipient, state })
  }

  /** Marks a thread's messages as read. An urgent one must be in view for that. */
  async function read(n: Num, inView: (m: Message) => boolean = () => true): Promise<void> {
    const seen = (m: Message) => m.precedence === 'routine' || inView(m)
    for (const m of sounding.value) if (threadsOf(m).includes(n) && seen(m)) silenced.add(m.id)
    for (const m of (threads.value.get(n) ?? []).filter((m) => unread(m) && !needsButton(m) && seen(m))) {
      try { await receipt(m, 'read') } catch { markedRead.delete(m.id); return }
    }
  }

  /** Sends a message, and retries under the same ID until the server has accepted or refused it. */
  function send(draft: Draft, aside = false, written?: Writing): void {
    const out: Outgoing = { id: newID(), draft, at: Date.now(), trying: false, aside, written }
    outgoing.set(out.id, out)
    void push(outgoing.get(out.id)!)
  }
  /** Makes one try to send a message, and plans the next after a transient error. */
  async function push(out: Outgoing): Promise<void> {
    out.trying = true
    try {
      const m = await post<ShownMessage>('/messages', out.draft, out.id)
      if (out.aside) toast(i18n.global.t(m.held ? 'messages.held' : 'messages.sent'), m.held ? 'warn' : 'info')
      if (m.held) { // on the disk of a node without a quorum: accepted once there is one
        out.trying = false
        out.held = true
        out.error = undefined
        return
      }
      record.messages.set(m.id, m)
      outgoing.delete(out.id)
    } catch (err) {
      if (!outgoing.has(out.id)) return // discarded, or accepted meanwhile
      out.trying = false
      out.error = err
      if (!(err instanceof WireError && err.transient)) giveUp(out, err)
      else setTimeout(() => { if (outgoing.has(out.id) && !out.trying) void push(out) }, RETRY_MS)
    }
  }
  /**
   * Stops retrying. A refused text returns to its field unless something else is written there. After other
   * faults the site may have the message, so it may only be retried under its own ID.
   */
  function giveUp(out: Outgoing, err: unknown): void {
    outgoing.delete(out.id)
    const definitelyRefused = err instanceof WireError && refusals.includes(err.fault)
    const field = definitelyRefused && out.written && writing(out.draft.to[0])
    if (field && isBlank(field)) Object.assign(field, out.written, { refused: explain(err) })
    else {
      const id = definitelyRefused ? newID() : out.id
      outgoing.set(id, { id, draft: out.draft, at: out.at, error: err, trying: false })
    }
    const to = out.draft.to.slice(0, 3).map(record.nameOf).join('、') + (out.draft.to.length > 3 ? '…' : '')
    toast(i18n.global.t('messages.refused', { to, why: explain(err) }), 'error')
  }
  /** The messages whose last try has failed. */
  const unsent = computed(() => [...outgoing.values()].filter((o) => o.error))
  /** The threads with unsent messages, or with a refused text in the field. */
  const unsentIn = computed(() => [...unsent.value.map((o) => o.draft.to[0]), ...[...writings].filter(([, w]) => w.refused).map(([n]) => n)])

  async function search(q: string): Promise<void> { found.value = q.trim() ? await record.loadMessages({ q, limit: 100 }, 100) : undefined }

  /** Of other messages the sender is told only who read them. */
  const wantsDeliveryReceipt = (m: Message) => concernsUs(m) && (isUrgent(m) || awaitsDelivery(m, ownNumbers.value))
  /** Confirms delivery, also of messages from before the log-in or before this position was taken. */
  async function confirmDelivery(list: Iterable<Message>): Promise<void> {
    for (const m of [...list]) {
      if (isMine(m) || m.expired || !wantsDeliveryReceipt(m)) continue
      try { await receipt(m, 'delivered') } catch (err) {
        if (!(err instanceof WireError) || err.transient) return // the link is gone: the next load repeats this
      }
    }
  }
  watch(() => [record.loaded, session.position?.number], async ([loaded], [wasLoaded]) => {
    if (!loaded) return
    // If the record was loaded before, the position has changed, and the new one's receipts must be fetched.
    try { if (wasLoaded) await record.loadOwnMessages() } catch { return }
    await confirmDelivery(record.messages.values())
  })

  record.watch((ev) => {
    if (ev.type !== 'message' || !ev.data) return
    const m = ev.data
    const [wasSentHere, wasShownAsHeld] = [outgoing.delete(ev.key), held.delete(ev.key)]
    // An order's text is ours too, but mustn't be sent again without its list.
    if (isProvisional(ev) && (wasSentHere || wasShownAsHeld || (waitsForReader(m) && !isMine(m)))) held.set(m.id, { ...m, held: true })
    if (isMine(m)) return
    if (!wasShownAsHeld && !readerOf(m)) voice.tones.sound('message')
    void confirmDelivery([m])
  })

  // The next user must neither send nor see the previous user's pending messages.
  session.whenOther(() => {
    for (const kept of [outgoing, held, markedRead, silenced]) kept.clear()
    abortUploads()
    found.value = current.value = undefined
  })

  link.on('held', (f) => takeRefusal(f as unknown as HeldMessage))
  let resendTimer: ReturnType<typeof setTimeout> | undefined
  link.on('down', () => clearTimeout(resendTimer))
  link.on('up', () => {
    clearTimeout(resendTimer)
    resendTimer = setTimeout(() => void resendHeld(), RESEND_DELAY_MS)
  })
  /**
   * Sends held messages again that the current node doesn't have, because a refusal is only reported to
   * connected pages. The ID stays the same, so the site takes each once. Messages with files are left out:
   * another node may hold the files, and the site would refuse the message for good.
   */
  async function resendHeld(): Promise<void> {
    const isCommitted = (id: string) => record.messages.has(id) && !isProvisional({ seq: record.after() })
    for (const kept of [held, outgoing]) for (const id of [...kept.keys()].filter(isCommitted)) kept.delete(id)
    const ours = [...held.values()].filter((m) => m.by === session.name).map((m): Outgoing => ({ id: m.id, draft: draftOf(m), at: m.at, trying: false }))
    for (const out of [...ours, ...[...outgoing.values()].filter((o) => o.held)]) {
      const stillPending = held.has(out.id) || outgoing.has(out.id)
      if (out.draft.attachments.length || record.messages.has(out.id) || !stillPending) continue
      try {
        const m = await post<ShownMessage>('/messages', out.draft, out.id)
        if (m.held) continue
        record.messages.set(m.id, m)
        held.delete(m.id)
        outgoing.delete(m.id)
      } catch (err) { // without an answer it stays held, and the next node is asked
        const definitelyRefused = err instanceof WireError && refusals.includes(err.fault)
        if (!definitelyRefused) continue
        const wasHeld = held.delete(out.id)
        if (wasHeld || outgoing.has(out.id)) giveUp(out, err)
      }
    }
  }
  /** Takes the node's news that the site has refused a held message after all. */
  function takeRefusal({ message: m, refused: reason }: HeldMessage): void {
    const known = held.delete(m.id) || outgoing.has(m.id)
    if (!reason || !known || !isMine(m)) return
    giveUp({ id: m.id, draft: draftOf(m), at: m.at, trying: false }, new WireError('bad_request', reason))
  }

  return {
    outgoing, unsent, unsentIn, held, current, found, several, severalTo, toSeveral, open, writing, threads, threadsOf, isMine, unread, unreadCount,
    unsigned, flashes: sounding, needsButton, mustSign, receipt, receiptOf, recipientOf,
    read, send, push, search, threadName,
    cursorTo, writeTo,
  }
})
