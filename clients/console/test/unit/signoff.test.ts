import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import SignoffView from '../../src/phone/SignoffView.vue'
import { failure } from '../../src/plans/words'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { useSignoffRow } from '../../src/signoff/signoff_row'
import { useSignoffs } from '../../src/signoff/store'
import { setServerTime } from '../../src/ui/time'
import { resultOf } from '../../src/warnings/words'
import type { Attempt, Me, SignoffInfo, Unit } from '../../src/wire/types'
import { at, show, showQueue } from './page'

const request: SignoffInfo = {
  id: 'a', object: 'n', title: '暴雨红色预警', author: '值班员', at: 1e12, due: 1e12 + 300e3,
  lines: [{ label: '短信', text: '立即转移' }],
}
let hide: (() => void) | undefined
const settle = () => vi.advanceTimersByTimeAsync(0)
beforeEach(() => {
  vi.useFakeTimers()
  setActivePinia(createPinia())
  setServerTime(request.at)
  vi.stubGlobal('fetch', () => Promise.reject(new Error('no network')))
})
afterEach(() => { hide?.(); hide = undefined; vi.useRealTimers(); vi.unstubAllGlobals() })

it('shows a waiting request as not sent, and lets its author go ahead only when it is due', async () => {
  useSession().me = { user: { name: 'duty' }, unit: { number: 10102 }, rights: ['warn'] } as unknown as Me
  useSignoffs().list = [request]
  hide = showQueue(useSignoffRow)
  expect(at('signoff').textContent).toContain('尚未发出')
  at('signoff-open').click()
  await settle()
  expect([at('signoff-sign'), at('signoff-override').hasAttribute('disabled')]).toEqual([null, true])
  setServerTime(request.due)
  await settle()
  expect(at('signoff-override').hasAttribute('disabled')).toBe(false)
})

it('claims no signature on a phone without an answer, and puts no other request under the finger', async () => {
  const store = useSignoffs()
  store.list = ['a', 'b'].map((id) => ({ ...request, id, may_sign: true }))
  hide = show(SignoffView)
  expect(at('signoff-sheet').textContent).toContain('立即转移')
  at('signoff-sign').click()
  await settle()
  expect(at('signoff').textContent).toContain('服务器没有答复')
  store.list = store.list.slice(1)
  await settle()
  expect(at('signoff-sign')).toBeNull()
})

it('never says "signed off" above a request that came later', async () => {
  const store = useSignoffs()
  store.list = [{ ...request, may_sign: true }]
  vi.spyOn(store, 'decide').mockResolvedValue()
  hide = show(SignoffView)
  at('signoff-sign').click()
  await settle()
  expect(at('signoff').textContent).toContain('已签发：暴雨红色预警')
  store.list = [{ ...request, id: 'b', may_sign: true }]
  await settle()
  expect(at('signoff').textContent).not.toContain('已签发')
  expect(at('signoff').textContent).toContain('尚未签发')
})

it('words failures and writers in Chinese', () => {
  const call = { outcome: 'failed', reason: 'no_trunk', detail: 'no trunk leads outside' } as Attempt
  expect(resultOf(call)).toBe('失败：没有外线')
  expect(failure('camera_unknown', 'no camera') + useRecord().personOf('system')).not.toMatch(/[a-z]/)
})

it("names another site's user with that site, and by their own name if the record has it", () => {
  const record = useRecord()
  record.siteNames.set(2, '古市镇')
  record.units.set(20305, { number: 20305, name: '吴网格' } as Unit)
  expect(['admin@2', 'phone.305@2', 'system@2', 'admin@3'].map(record.personOf))
    .toEqual(['古市镇 admin', '古市镇 吴网格', '古市镇', '#3 admin'])
})
