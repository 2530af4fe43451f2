import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { kinds } from '../../src/admin/kinds'
import ObjectTab from '../../src/admin/ObjectTab.vue'
import CallPage from '../../src/calls/CallPage.vue'
import DialForm from '../../src/calls/DialForm.vue'
import { useCalls } from '../../src/calls/store'
import PersonDevices from '../../src/card/PersonDevices.vue'
import { useFloor } from '../../src/floor/store'
import { useGateways } from '../../src/gateways/store'
import { whyOf } from '../../src/gateways/why'
import { columns, say, template } from '../../src/imports/words'
import { callBack } from '../../src/matter/actions'
import { senderOf } from '../../src/matter/words'
import { lookUp } from '../../src/people/book'
import { usePeople } from '../../src/people/store'
import { isDevice, readRadios } from '../../src/radios/number'
import UnownedRadios from '../../src/radios/UnownedRadios.vue'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { question } from '../../src/ui/ask'
import type { CallInfo, Contact, GatewayState, QueuePart, Radio, Unit } from '../../src/wire/types'
import { at, show } from './page'

const [ME, ZHANG, LI] = [10001, 10101, 10102]
const DISPATCHER = ['talk_anywhere', 'dial_out', 'stun']
const radio: Radio = {
  system: 'PDT', number: '7012345', entry: '7012345', unit: ZHANG, registered: true,
  can: ['call', 'check', 'locate', 'stun', 'revive'],
}
const contacts: Contact[] = [
  { unit: ZHANG, mobiles: [], radios: ['7012345', '北斗:242407'], revision: 1 },
  { unit: LI, mobiles: ['13900000002'], duty: '镇长', radios: ['DMR:4601'], revision: 2 },
]

/** The server's answers to GET by path, the changes that it was sent, and its answer to them. */
let served: Record<string, unknown>
let sent: { path: string; body?: Record<string, unknown> }[]
let answer: (body?: object) => Promise<Response>
let unmount = () => {}

const logIn = (rights: string[]) =>
  Object.assign(useSession(), { me: { user: { name: 'wang' }, unit: { number: ME }, rights } })
const refusal = (status: number, fault: string, reason: string, detail = '') =>
  Response.json({ error: { fault, reason, detail } }, { status })
const settle = () => new Promise((resolve) => setTimeout(resolve, 20))
async function mount(...what: Parameters<typeof show>): Promise<void> { unmount = show(...what); await settle() }
async function click(id: string): Promise<void> { at(id).click(); await settle() }
async function reply(yes: boolean): Promise<void> { question.value!.answer(yes); await settle() }
const buttons = () => [...document.querySelectorAll('button')]
async function enter(id: string, text: string): Promise<void> {
  const field = at(id) as HTMLInputElement
  field.value = text
  field.dispatchEvent(new Event('input'))
  await nextTick()
  field.form!.dispatchEvent(new Event('submit'))
  await settle()
}

beforeEach(async () => {
  localStorage.clear()
  setActivePinia(createPinia())
  logIn(DISPATCHER)
  useLink().up = true
  for (const [number, name] of [[ZHANG, '张三'], [LI, '李四']] as const) {
    useRecord().units.set(number, { number, name, kind: 'person' } as Unit)
  }
  served = { '/contacts': { items: contacts }, [`/radios?unit=${ZHANG}`]: { items: [radio] } }
  sent = []
  answer = async (body) => Response.json({ id: 'c', ...body })
  vi.stubGlobal('fetch', async (url: string, { method, body }: { method: string; body?: string }) => {
    const path = url.replace('/api/v1', '')
    if (method === 'GET') return Response.json(served[path] ?? { items: [] })
    sent.push({ path, body: body ? JSON.parse(body) as Record<string, unknown> : undefined })
    return answer(sent.at(-1)!.body)
  })
  await usePeople().load()
})
afterEach(() => { unmount(); unmount = () => {}; vi.unstubAllGlobals() })

describe('a person’s card', () => {
  const open = () => mount(PersonDevices, { unit: ZHANG })
  const outcome = () => at('radio-outcome')

  it.each([
    { rights: DISPATCHER, can: radio.can, offered: ['单呼', '在线检测', '位置上拉', '遥晕', '复活'] },
    { rights: DISPATCHER, can: ['check', 'erase'], offered: ['在线检测'] },
    { rights: DISPATCHER, can: undefined, offered: [] },
    { rights: ['talk_anywhere'], can: radio.can, offered: ['在线检测', '位置上拉'] },
    { rights: ['admin_objects'], can: radio.can, offered: [] },
  ])('offers $offered for $can and the rights $rights', async ({ rights, can, offered }) => {
    logIn(rights)
    served[`/radios?unit=${ZHANG}`] = { items: [{ ...radio, can }] }
    await open()
    expect(at('radio-PDT:7012345').textContent).toContain('在网')
    expect(buttons().map((b) => b.textContent.trim())).toEqual(offered)
  })

  it('lists a radio once, and a card without a gateway by its number', async () => {
    served[`/units/${ZHANG}/devices`] = { items: [{ kind: 'radio', label: '7012345' }, { kind: 'beidou', label: '242407' }] }
    await open()
    expect(at('card-devices').textContent.trim()).toBe('北斗 242407 不在线')
    expect(isDevice(radio, { kind: 'radio', label: 'PDT:07012345', online: false })).toBe(true)
    expect(isDevice(radio, { kind: 'radio', label: 'DMR:7012345', online: false })).toBe(false)
    expect(isDevice(radio, { kind: 'beidou', label: '7012345', online: false })).toBe(false)
  })

  it('isn’t green for a stunned radio, or without a link', async () => {
    served[`/radios?unit=${ZHANG}`] = { items: [{ ...radio, stunned: true }, { ...radio, number: '7012346' }] }
    await open()
    expect(at('radio-PDT:7012345').textContent).toContain('已遥晕')
    expect(document.querySelectorAll('.good')).toHaveLength(1)
    useLink().up = false
    await nextTick()
    expect(document.querySelectorAll('.good')).toHaveLength(0)
  })

  it('waits for the radio, also while the card is closed', async () => {
    let finish: (reply: Response) => void = () => {}
    answer = () => new Promise((resolve) => { finish = resolve })
    await open()
    await click('radio-check')
    unmount()
    await open()
    expect([outcome().className, outcome().textContent]).toEqual(['dim', expect.stringContaining('正在等待电台应答')])
    expect(buttons().filter((b) => !b.disabled)).toEqual([at('radio-call')])
    finish(new Response(null, { status: 204 }))
    await settle()
    expect([outcome().className, outcome().textContent]).toEqual(['good', expect.stringContaining('电台已应答')])
    expect(sent).toEqual([{ path: '/radios/PDT/7012345/check' }])
  })

  it('stuns only after a question that names the radio and its owner', async () => {
    await open()
    await click('radio-stun')
    expect(question.value?.text).toContain('张三的电台 PDT:7012345')
    await reply(false)
    expect(sent).toEqual([])
    await click('radio-stun')
    await reply(true)
    expect(sent).toEqual([{ path: '/radios/PDT/7012345/stun' }])
  })

  it.each([
    ['遥晕未确认：电台没有应答', async () => refusal(503, 'busy', 'radio_silent')],
    ['遥晕未确认：电台没有应答', async () => refusal(503, 'cut_off', 'timeout')],
    ['遥晕未确认', () => Promise.reject(new TypeError('the connection broke'))],
    ['遥晕未确认：电台系统拒绝执行 (no licence)', async () => refusal(409, 'conflict', 'radio_refused', 'no licence')],
  ])('says %s', async (words, failure) => {
    answer = failure
    await open()
    await click('radio-stun')
    await reply(true)
    expect([outcome().className, outcome().textContent]).toEqual(['bad', expect.stringContaining(words)])
    expect(sent).toHaveLength(1)
  })

  it('calls the radio', async () => {
    await open()
    await click('radio-call')
    expect(sent).toEqual([{ path: '/calls', body: { digits: 'PDT:7012345' } }])
  })
})

describe('a private call', () => {
  const toRadio = { digits: 'PDT:7012345' }

  it.each([
    [{ outside: true, from_name: '张三', digits: 'PDT:7012345' }, '张三（电台 PDT:7012345）'],
    [{ outside: true, digits: 'PDT:7099999' }, '电台 PDT:7099999'],
    [{ from: ME, from_name: '王五', digits: 'PDT:7012345' }, '张三（电台 PDT:7012345）'],
    [{ from: LI, from_name: '李四', digits: 'PDT:7012345' }, '李四 → 张三（电台 PDT:7012345）'],
    [{ from: ME, digits: 'PDT:4601' }, '电台 PDT:4601'],
    [{ from: ME, digits: '7012345' }, '7012345'],
  ])('%o is shown as %s', (call, party) => { expect(useCalls().partyOf(call as CallInfo)).toBe(party) })

  it.each(['张三 <PDT:7012345>', 'PDT:7012345'])('that was missed, from %s, is returned to the radio', async (who) => {
    const part = { kind: 'missed_call', object: 'call', key: 'c', who } as QueuePart
    expect(senderOf(part)).toBe('张三（电台 PDT:7012345）')
    await callBack([part])!.run()
    expect(sent).toEqual([{ path: '/calls', body: toRadio }])
  })

  it.each([
    ['回拨', { outside: true, from_name: '张三 <PDT:7012345>' }],
    ['重拨', { from: ME, from_name: '王五', to_digits: 'PDT:7012345' }],
  ])('in the log has %s, which calls the radio', async (label, call) => {
    useRecord().calls.set('c', { id: 'c', start: 1, end: 2, result: 'missed', ...call })
    await mount(CallPage)
    expect(document.querySelector('tbody')!.textContent).toContain('张三（电台 PDT:7012345）')
    buttons().find((b) => b.textContent.trim() === label)!.click()
    await settle()
    expect(sent).toEqual([{ path: '/calls', body: toRadio }])
  })

  it.each([
    ['PDT:7012345', toRadio], ['pdt：701 2345', toRadio], ['张三（电台 PDT:7012345）', toRadio],
    ['值班室：8062345', { digits: '8062345' }], ['7012345', { digits: '7012345' }],
  ])('typed as %s is placed as %o', async (text, body) => {
    useGateways().list = [{ name: 'PDT', kind: 'adapter' } as GatewayState]
    await mount(DialForm)
    await enter('dial-input', text)
    expect(sent).toEqual([{ path: '/calls', body }])
  })

  it('has the talk key while it is answered, and gives it back', async () => {
    const [calls, floor] = [useCalls(), useFloor()]
    const call = { id: 'c', from: ME, by: 'wang', talk: 'call:c', since: 1, floor: true, ...toRadio }
    async function keyAfter(state?: string): Promise<string[]> {
      served['/calls'] = { items: state ? [{ ...call, state }] : [] }
      await calls.load()
      return floor.selected
    }
    floor.select('10011', true)
    expect(await keyAfter('dialling')).toEqual(['10011'])
    expect(await keyAfter('answered')).toEqual(['call:c'])
    expect(floor.openLine).toBe(false)
    expect(await keyAfter('held')).toEqual(['10011'])
    expect(await keyAfter('answered')).toEqual(['call:c'])
    served['/calls'] = { items: [call, { ...call, id: 'd', talk: 'call:d' }].map((c) => ({ ...c, state: 'answered' })) }
    await calls.load()
    expect(floor.selected).toEqual(['call:d'])
    expect(await keyAfter('answered')).toEqual(['call:c'])
    expect(await keyAfter()).toEqual(['10011']) // it has ended while the link was down
    await keyAfter('answered')
    floor.select('10012', true, true)
    expect(await keyAfter('answered')).toEqual(['10012'])
    expect(await keyAfter('ended')).toEqual(['10012'])
  })
})

describe('the address book', () => {
  it.each([
    ['7012345', ['张三']], ['PDT：7012345', ['张三']], ['北斗:0242407', ['张三']], ['dmr:4601', ['李四']], ['PDT:4601', []],
  ])('finds by %s', (text, names) => { expect(lookUp(usePeople().people, text, 1).map((p) => p.name)).toEqual(names) })

  it('reads typed radios', () => {
    expect(readRadios('701 2345、 PDT：701-2346；北斗:242407.0,')).toEqual(['7012345', 'PDT:7012346', '北斗:242407'])
  })

  async function editLi(field: string, text: string): Promise<void> {
    await mount(ObjectTab, { kind: kinds.find((k) => k.id === 'units') })
    at(`units-${LI}`).querySelector<HTMLElement>('button:last-child')!.click()
    await nextTick()
    await enter(`field-${field}`, text)
  }
  const savedContact = () => sent.find((r) => r.path === `/contacts/${LI}`)!.body!

  it('says whose radio is taken, before anything is saved', async () => {
    await editLi('radios', 'DMR:4601、07012345')
    expect(question.value?.text).toBe('07012345 现登记在张三名下，保存后将从其名下移除。')
    await reply(false)
    expect(sent).toEqual([])
    await enter('field-radios', '7012345')
    await reply(true)
    expect(savedContact().radios).toEqual(['7012345'])
  })
  it.each([['radios', '', []], ['duty', '书记', undefined]])('saves a change of %s to "%s" with the radios %o', async (field, text, radios) => {
    await editLi(field, text)
    expect(savedContact().radios).toEqual(radios)
  })

  const stranger = { ...radio, number: '7099999', entry: '7099999', unit: undefined }
  it('lets the administrator give a radio an owner, who keeps the rest of the entry', async () => {
    logIn(['admin_objects'])
    Object.assign(served, { '/radios': { items: [stranger] }, [`/contacts/${LI}`]: contacts[1] })
    await mount(UnownedRadios)
    await click('unowned-open')
    await click('radio-give')
    await enter('radio-owner', '李四')
    expect(savedContact()).toEqual({ ...contacts[1], radios: ['DMR:4601', '7099999'] })
  })
  it('lets a dispatcher stun a radio without an owner, but not give it one', async () => {
    served['/radios'] = { items: [stranger] }
    await mount(UnownedRadios)
    await click('unowned-open')
    expect(at('radio-give')).toBeNull()
    await click('radio-stun')
    expect(question.value?.text).toContain('PDT:7099999（未登记使用人）')
    await reply(true)
    expect(sent).toEqual([{ path: '/radios/PDT/7099999/stun' }])
  })

  it('closes the list of radios without an owner when one is called', async () => {
    served['/radios'] = { items: [stranger] }
    await mount(UnownedRadios)
    await click('unowned-open')
    await click('radio-call')
    expect(sent).toEqual([{ path: '/calls', body: { digits: 'PDT:7099999' } }])
    expect(document.querySelector('[role=dialog]')).toBeNull()
  })

  it('has the radios in the import’s template and words', () => {
    const [heads, ...rows] = decodeURIComponent(template.split(',')[1]).trim().split('\r\n').map((line) => line.split(','))
    expect(rows.map((row) => row.length)).toEqual([heads.length, heads.length])
    expect(rows[0][heads.indexOf(columns.radio)]).toBe('7012345')
    expect(heads).toContain('北斗卡号')
    expect(say('warn', 'radio_moved', 'the radio is taken from "张三"')).toContain('“张三”')
    expect(say('why', 'bad_radio', '"abc" is no radio\'s number')).toContain('“abc”不是电台号')
    expect(say('why', 'too_many_radios')).toContain('最多 8 个')
  })
})

it.each([
  ['a connection from 192.0.2.7 was refused: wrong_token', 'adapter_wrong_token'],
  ['the adapter hasn\'t connected', 'adapter_absent'],
  ['the call of radio 7012345 wasn\'t taken: busy: too_many_calls', 'adapter_missed_call'],
  ['the adapter hasn\'t connected; it breaks the protocol: no type', undefined],
])('an adapter’s trouble "%s" has the text %s', (why, key) => { expect(whyOf(why)).toBe(key) })
