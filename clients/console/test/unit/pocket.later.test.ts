import { expect, it } from 'vitest'
import { laterTexts, notAsked, standingOrders, type Held } from '../../src/phone/open'
import { urgent, type Urgent } from '../../src/phone/urgent'
import type { InboxItem, Message } from '../../src/wire/types'

const ME = 10001
const shown = { id: 'a', message: 'a', kind: 'message', at: 1, groups: [10021], drill: false } as Urgent
const flash = (seq: number, text: string, more: Partial<Message> = {}) =>
  ({ id: `m${seq}`, seq, at: seq, to: [10021], precedence: 'flash', text, ...more }) as Message
const held = (messages: Message[], items: Partial<InboxItem>[] = [], covers = 0): Held => ({
  open: { ...notAsked(), items: items as InboxItem[], covers }, orders: new Map(),
  messages: new Map(messages.map((m) => [m.id, m])),
})
const textsAfter = (u: Urgent, h: Held) => laterTexts(u, h, ME).texts.map((l) => l.text)

it('takes the later texts from the server, and adds those that came after its answer', () => {
  const later = [{ id: 'buried', at: 2, text: '不要开闸' }]
  const known = held([flash(3, '别组转移'), flash(5, '报人数')], [{ id: 'a', later }], 4)
  expect(textsAfter(shown, known)).toEqual(['不要开闸', '报人数'])
})

it("points to later flash messages without an answer, but not to chat, exercises or a teammate's plea", () => {
  const messages = [
    flash(2, '不要开闸'), flash(3, '收到', { precedence: 'routine' }), flash(4, '救命', { duty_room: true }),
    flash(5, '演练', { exercise: '防汛' }),
  ]
  expect(textsAfter(shown, held(messages))).toEqual(['不要开闸'])
})

it('points from an order to a correction that a latecomer has only as a message', () => {
  const messages = [flash(2, '去小学', { order: 'o' }), flash(3, '去粮库', { order: 'p' })]
  expect(textsAfter({ ...shown, id: 'o', kind: 'order' }, held(messages))).toEqual(['去粮库'])
})

it("keeps a latecomer's order standing until its call-off comes", () => {
  const items = [{ id: 'a', order: 'o', text: '撤离', at: 1, confirmed: true }]
  const standing = (...messages: Message[]) => standingOrders(held(messages, items), ME, 9).map((x) => x.text)
  expect([standing(), standing(flash(2, '解除', { calls_off: 'o' }))]).toEqual([['撤离'], []])
})

it('asks a new phone to confirm a call-off only if its owner had the order', () => {
  const asks = (since: number, item: Partial<InboxItem>) => urgent({
    orders: [], alerts: [], messages: [flash(2, '解除', { calls_off: 'o', sign: true })], receipts: new Map(),
    done: new Set(), since, open: [{ id: 'm2', waits: true, ...item } as InboxItem],
  }, ME, 9).length
  expect([asks(1, {}), asks(5, {}), asks(5, { had_order: true })]).toEqual([1, 0, 1])
})
