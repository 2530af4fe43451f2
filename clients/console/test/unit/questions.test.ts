import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { askToDelete } from '../../src/admin/dependants'
import { kinds } from '../../src/admin/kinds'
import ObjectTab from '../../src/admin/ObjectTab.vue'
import { useRecord } from '../../src/record/store'
import ShiftTable from '../../src/roster/ShiftTable.vue'
import { useOutbox } from '../../src/phone/outbox/store'
import ReportForm from '../../src/phone/ReportForm.vue'
import { useReporting } from '../../src/phone/reporting'
import SheetDialog from '../../src/reports/SheetDialog.vue'
import { useSession } from '../../src/session/store'
import { question } from '../../src/ui/ask'
import type { Me, Report, SiteInfo } from '../../src/wire/types'
import { at, show } from './page'

const requests: string[] = []
const items = [{ kind: 'roster', name: '县防办' }, { kind: 'deputy', name: '张三' }, { kind: 'deputy', name: '李四' }]

beforeEach(() => {
  requests.length = 0
  setActivePinia(createPinia())
  useSession().me = {
    user: { name: 'li', roles: ['commander'] }, unit: { number: 10101, name: '李' }, rights: ['talk_anywhere'],
  } as unknown as Me
  vi.stubGlobal('fetch', (url: string) => {
    requests.push(url)
    return url.endsWith('/dependants') ? Promise.resolve(Response.json({ items })) : new Promise(() => undefined)
  })
})
afterEach(() => { question.value?.answer(false); vi.unstubAllGlobals() })

it('says what relies on a person before deleting them', async () => {
  const answer = askToDelete(10102, '确定删除？', '删除')
  await vi.waitUntil(() => question.value)
  expect(requests.at(-1)).toMatch(/\/numbers\/10102\/dependants$/)
  expect(question.value?.text).toBe('确定删除？\n值班表中还排有此人的班，需另排他人：县防办\n这些人将没有替补：张三、李四')
  question.value?.answer(false)
  expect(await answer).toBe(false)
})

it('says the same before revoking them, and marks them in the roster afterwards', async () => {
  const unit = { number: 10102, name: '赵磊', kind: 'person' as const, revision: 1 }
  useSession().site = { number: 1 } as SiteInfo
  useRecord().units.set(10102, unit)
  let hide = show(ObjectTab, { kind: kinds.find((k) => k.id === 'units') })
  at('units-10102').querySelector<HTMLElement>('button:last-child')!.click()
  await nextTick()
  at('field-revoked').click()
  document.querySelector('#object')!.dispatchEvent(new Event('submit'))
  await vi.waitUntil(() => question.value)
  expect(question.value?.text).toMatch(/^确定注销“赵磊”.*需另排他人：县防办/s)
  expect(requests.filter((url) => url.endsWith('/units/10102'))).toEqual([])
  question.value?.answer(true)
  await vi.waitUntil(() => requests.some((url) => url.endsWith('/units/10102')))
  hide()
  useRecord().units.set(10102, { ...unit, revoked: true })
  hide = show(ShiftTable, { shifts: [{ post: '白班', from: 1, to: 2, units: [10102] }] })
  expect(document.body.textContent).toContain('赵磊（已注销）')
  hide()
})

it('questions more seriously injured than injured people before signing', async () => {
  const report = {
    id: 'r', incident: 'x', stage: 'first', state: 'draft', office: '县', by: 'li', at: 1, revision: 1,
    form: { kind: 'OTHER', title: '滑坡', counts: { injured: 2, severe: 5 } },
  } as Report
  const hide = show(SheetDialog, { report })
  at('report-sign').click()
  await vi.waitUntil(() => question.value)
  expect(question.value?.text).toContain('重伤 5 人多于受伤 2 人')
  expect(requests.filter((url) => url.endsWith('/sign'))).toEqual([])
  hide()
})

it('asks the same on the phone, whose follow-up keeps an emptied number of people to evacuate', async () => {
  const [reporting, write] = [useReporting(), vi.spyOn(useOutbox(), 'write').mockResolvedValue('id')]
  reporting.follow('thread', {
    kind: 'OTHER', title: '滑坡', place: '上溪村', counts: { injured: 1, severe: 3 }, details: { to_move: '120' },
  })
  reporting.draft.details.to_move = ''
  const hide = show(ReportForm)
  at('report-send').click()
  await vi.waitUntil(() => at('report-question') && !at('report-send').hasAttribute('aria-disabled'))
  expect(at('report-question').textContent).toMatch(/3.*1/)
  expect(write).not.toHaveBeenCalled()
  at('report-send').click()
  expect(write.mock.calls).toMatchObject([[{ form: { details: { to_move: '120' } } }]])
  hide()
})
