import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { blank } from '../../src/warnings/form'
import OwnWarning from '../../src/warnings/OwnWarning.vue'
import { useWarnings } from '../../src/warnings/store'
import type { Draft, NoticeInfo } from '../../src/warnings/types'
import { stalledSites } from '../../src/warnings/unreached'
import WarningForm from '../../src/warnings/WarningForm.vue'
import { question } from '../../src/ui/ask'
import type { Event, Me } from '../../src/wire/types'
import { at, show } from './page'

let posted: { path: string; body: Draft & { state: string }; key: string }[]
let reachable: boolean
let watchers: ((ev: Event) => void)[]
let hide: () => void
const pass = (ms = 0) => vi.advanceTimersByTimeAsync(ms)

beforeEach(() => {
  vi.useFakeTimers()
  setActivePinia(createPinia())
  ;[posted, reachable, watchers] = [[], true, []]
  useSession().me = { user: { name: 'wangfang' }, unit: { number: 10102 }, rights: ['warn'] } as unknown as Me
  useRecord().watch = (f) => { watchers.push(f) }
  vi.stubGlobal('fetch', (url: string, q: RequestInit) => {
    const key = (q.headers as Record<string, string>)['Idempotency-Key']
    if (q.method === 'POST') posted.push({ path: url.replace('/api/v1', ''), body: JSON.parse(String(q.body)) as Draft & { state: string }, key })
    const answer = { id: 'new', items: [], people: 7, warning: { parts: [{ period: {}, texts: [{ headline: '暴雨' }] }] } }
    return reachable ? Promise.resolve({ ok: true, text: () => Promise.resolve(JSON.stringify(answer)) }) : Promise.reject(new Error('no network'))
  })
})
afterEach(() => { hide(); vi.useRealTimers(); vi.unstubAllGlobals() })

it('covers the console until it is confirmed, and brings the confirmation through an outage', async () => {
  hide = show(OwnWarning)
  const data = { id: 'n', kind: 'alert', colour: 'red', title: '<b>暴雨</b>', exercise: '防汛演练', at: 1 }
  for (const f of watchers) f({ seq: 1, at: 1, type: 'own_notice', key: 'n', data })
  await pass()
  expect(at('own-warning').textContent).toMatch(/演练.*<b>暴雨<\/b>/)
  expect(posted.map((p) => p.body.state)).toEqual(['delivered']) // nobody has touched the desk
  reachable = false
  at('own-confirm').click()
  await pass(6000)
  expect(at('own-warning')).toBeNull()
  ;[reachable, posted] = [true, []]
  await pass(20000)
  expect(posted.map((p) => [p.path, p.body.state])).toEqual([['/notices/n/receipts', 'confirmed']])
})

it('issues only what was counted, and under the same ID after a lost answer', async () => {
  const warnings = useWarnings()
  warnings.form = { ...blank(), hazard: '11B03', colour: 'blue' }
  hide = show(WarningForm, { modelValue: warnings.form })
  const button = at('warning-send') as HTMLButtonElement
  await pass(1000)
  at('colour-red').click()
  await pass()
  expect(button.disabled).toBe(true)
  await pass(1000)
  for (reachable of [false, true]) {
    expect(warnings.form).toBeDefined()
    button.click()
    question.value!.answer(true)
    await pass()
  }
  const sent = posted.filter((p) => p.path === '/warnings')
  expect(sent.map((p) => [p.key, p.body.colour])).toEqual([[sent[0].key, 'red'], [sent[0].key, 'red']])
  expect([warnings.form, warnings.chosen]).toEqual([undefined, 'new'])
})

it('names a site below where people still wait after a minute', () => {
  const site = (n: number, sent: number) => ({ site: n, name: `站${n}`, listed: 3, sent, delivered: 1, confirmed: 0 })
  const notice = { at: 0, sites: [site(1, 1), site(2, 1), site(3, 3)] } as NoticeInfo
  expect(stalledSites(notice, 1, 50e3)).toEqual([])
  expect(stalledSites(notice, 1, 70e3).map((s) => `${s.name} ${s.reason}`)).toEqual(['站2 2 人至今没有发出'])
})
