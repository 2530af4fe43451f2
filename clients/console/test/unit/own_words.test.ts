import { globSync, readFileSync } from 'node:fs'
import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, it, vi } from 'vitest'
import { callOffNote, systemNotes } from '../../src/duty/note_texts'
import { disclosedText, withTwins } from '../../src/messages/own'
import { marks, notes } from '../../src/messages/own_texts'
import { noticeTitle, textOf } from '../../src/messages/text'
import { useAsked } from '../../src/phone/asked'
import { useCompose } from '../../src/phone/compose'
import { useFeed } from '../../src/phone/feed'
import { useOutbox } from '../../src/phone/outbox/store'
import { en, zh } from '../../src/phone/phone_texts'
import UrgentScreen from '../../src/phone/UrgentScreen.vue'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { useSettings } from '../../src/ui/settings'
import type { Me, Message, OwnNotice, RollCall } from '../../src/wire/types'
import { show } from './page'

const order = {
  id: 'o', order: 'Leave the river bank now and go to the school', start: Date.parse('2027-01-02T15:04+08:00'),
  called_off: 1, called: [],
} as unknown as RollCall
const stored = '1月2日15:04的撤离令已解除（原令：Leave the river bank no…）。其他预警和命令不受影响。'
const english = (quoted: string) => `CALLED OFF: the order to evacuate of 01-02 15:04 no longer applies (it read: “${quoted}”). `
  + 'Other warnings and orders are not affected.'

beforeEach(() => {
  localStorage.clear()
  setActivePinia(createPinia())
  useSettings().locale = 'en'
})

it('words a call-off from its order on an English desk', () => {
  useRecord().rollcalls.set('o', order)
  expect(textOf({ text: stored, calls_off: 'o' })).toBe(english(order.order!))
  expect(textOf({ text: '措辞已改', calls_off: 'o' })).toBe(english(order.order!))
  expect(noticeTitle({ title: stored, calls_off: 'o' })).toBe(english(order.order!))
})

it('says which order is called off on a page that never had it', () => {
  expect(textOf({ text: stored, calls_off: 'o' })).toBe(english('Leave the river bank no…'))
})

it('leaves what somebody has typed, and all texts on a Chinese page', () => {
  expect(textOf({ text: stored })).toBe(stored)
  expect(disclosedText({ text: '【特急】快走' })).toBe('【特急】快走')
  useSettings().locale = 'zh-CN'
  expect(textOf({ text: stored, calls_off: 'o' })).toBe(stored)
  expect(disclosedText({ text: '【特急】快走', flash: true })).toBe('【特急】快走')
})

it.each(['message', 'call list'])('shows an English phone no Chinese in a call-off that comes as a %s', async (way) => {
  useSession().me = { user: { name: 'li' }, unit: { number: 10103 }, rights: [] } as unknown as Me
  const [feed, both] = [useFeed(), { id: 'm', calls_off: 'o', at: Date.now() }]
  feed.orders.set('o', order)
  if (way === 'message') feed.messages.set('m', { ...both, from: 10101, to: [10103], text: stored, precedence: 'flash' } as Message)
  else feed.notices.set('m', { ...both, kind: 'call_list', title: stored, must_confirm: true } as OwnNotice)
  await vi.waitFor(() => expect(useAsked().list.length).toBe(1))
  const hide = show(UrgentScreen)
  expect(document.querySelector('.kind')!.textContent).toContain('Order called off')
  expect(document.querySelector('.text')!.textContent).toBe(english(order.order!))
  expect(document.body.textContent).not.toMatch(/\p{Script=Han}/u)
  hide()
})

it('words our marks and notes around a text in English', () => {
  expect(disclosedText({ text: '【撤离令：立即撤离】快走', order: true, flash: true })).toBe('[Order: evacuate now] 快走')
  expect(textOf({ text: '【发往 10002 未能送达，转值班室】救命（演练期间收到，可能是真实险情，请核实）' })).toBe(
    '[Not delivered to 10002, so passed to the duty room] 救命 (Received during the exercise. It may be real: please verify.)')
  expect(withTwins('一号席 的交接记录每类最多列出 50 项未结事项，其余仍未办结，请在调度台查看。', systemNotes))
    .toMatch(/^The hand-over of 一号席 lists at most 50 open matters/)
})

it('sends an English phone’s "Need help" in Chinese, and shows it in each reader’s language', async () => {
  const write = vi.spyOn(useOutbox(), 'write').mockResolvedValue('id')
  await useCompose().askForSupport(10000, { lat: 28.45, lon: 119.48 })
  const text = '请求支援\n位置 28.45000, 119.48000'
  expect(write.mock.calls[0][0]).toMatchObject({ text })
  expect(textOf({ text })).toBe('I need help here\nAt 28.45000, 119.48000')
  expect(textOf({ text: '请求支援帐篷，照片稍后发' })).toBe('请求支援帐篷，照片稍后发')
})

it('has a twin of all that a phone’s keys send', () => {
  const sent = ({ write: w }: typeof zh) => [w.photo_text, w.original_text, w.voice_text, w.sos_text, w.cut_text,
    ...w.kinds.map((kind) => `【${kind}】\n${w.late('10:05')}`)]
  expect(sent(zh).map((text) => textOf({ text }))).toEqual(sent(en))
})

it('has twins only of words that the server writes', () => {
  const server = globSync('../../fusion/**/*.go').filter((f) => !f.endsWith('_test.go'))
    .map((f) => readFileSync(f, 'utf8')).join()
  const pieces = [...notes, ...systemNotes, ...callOffNote, ...Object.values(marks)].flatMap(([zh]) => zh.split('*'))
  expect([...pieces, '的撤离令已解除（原令：', '其他预警和命令不受影响。'].filter((piece) => !server.includes(piece))).toEqual([])
})
