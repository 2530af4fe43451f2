import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import ImportTab from '../../src/imports/ImportTab.vue'
import { useImports } from '../../src/imports/store'
import { say, template } from '../../src/imports/words'
import { useSession } from '../../src/session/store'
import type { Import, Me, SiteInfo } from '../../src/wire/types'
import { at, show } from './page'

const list: Import = {
  id: 'a1', name: '名单.xlsx', by: 'li', at: 1, state: 'reading', rows: 3, done: 1, new: 0, changed: 0, errors: 0, warned: 0, left: 0, sheets: 0, ignored: ['序号'],
}
const rows = [
  { line: 3, number: 10119, name: '李建国', action: 'create', cells: { name: '李建国' }, warnings: [{ warning: 'emergency_number', detail: '' }] },
  { line: 4, name: '赵一', action: 'refused', error: 'group_unknown', detail: 'there is no group "巡堤组"', cells: { name: '赵一', groups: '巡堤组' } },
  { line: 7, name: '孙九', action: 'refused', error: 'twice', detail: 'number 10119 is in row 3 already', cells: { number: '10119', name: '孙九' } },
]
let serverImport: Import
/** The page's requests that changed something. */
let requests: string[]
beforeEach(() => {
  setActivePinia(createPinia())
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  serverImport = list
  requests = []
  useSession().site = { number: 1, emergency: { 119: '119' } } as unknown as SiteInfo
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['admin_objects', 'admin_users'] } as unknown as Me
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => {
    if (init.method !== 'GET') requests.push(`${init.method} ${url.replace(/.*\/imports/, '')}`)
    const sheets = [{ line: 3, number: 10119, name: '李建国', user: 'ljg', password: 'x' }]
    const body = url.includes('/rows') ? { items: rows }
      : url.includes('/sheets') ? { items: sheets }
        : init.method === 'GET' ? { items: [serverImport] } : serverImport
    return Promise.resolve(new Response(JSON.stringify(body)))
  })
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })
/** Changes the import at the server, and waits for the page to poll it. */
const advanceImport = async (next: Partial<Import>) => {
  serverImport = { ...serverImport, ...next }
  await vi.advanceTimersByTimeAsync(700)
}

it('follows a list until it is checked, and names each mistake in its row', async () => {
  const hide = show(ImportTab)
  const input = at('import-file') as HTMLInputElement
  Object.defineProperty(input, 'files', { value: [new File(['x'], '名单.xlsx')] })
  input.dispatchEvent(new Event('change'))
  await vi.waitFor(() => expect(at('import-state').textContent).toContain('已读 3 条，已检查 1 条'))
  await advanceImport({ state: 'checked', done: 3, errors: 2, warned: 1 })
  await vi.waitFor(() => expect(at('import-preview').textContent).toContain('没有通话组“巡堤组”'))
  expect(at('import-preview').textContent).toContain('与第 3 行重复')
  expect(at('shadow').textContent).toContain('10119 的短号 119 是火警电话')
  expect(at('import-state').textContent).toContain('2 行有错误')
  expect((at('import-apply') as HTMLButtonElement).disabled).toBe(true)
  expect(requests).toEqual(['POST ?name=%E5%90%8D%E5%8D%95.xlsx'])
  hide()
})

it('shows the rows of a list that is checked before its upload is answered', async () => {
  serverImport = { ...list, state: 'checked', done: 3 }
  const imports = useImports()
  await imports.choose(new File(['x'], '名单.xlsx'))
  expect(imports.rows).toEqual(rows)
})

it('continues an import started before a reload, and fetches its sheets until they are printed', async () => {
  serverImport = { ...list, state: 'running' }
  const imports = useImports()
  await imports.follow()
  expect(imports.current?.id).toBe('a1')
  expect(imports.waiting).toBe(0)
  await advanceImport({ state: 'done', done: 3, sheets: 1 })
  expect(imports.waiting).toBe(1)
  const sheets = await imports.sheets()
  expect(sheets).toMatchObject([{ name: '李建国', password: 'x', imported: 'a1' }])
  await imports.printed(sheets)
  expect(requests).toEqual(['POST /a1/printed'])
})

it('asks whom a row means, and imports nothing until the answer is sent', async () => {
  const question = { id: 'q1', candidates: [{ number: 10120, name: '钱小名', mobiles: ['13900000001'] }] }
  const row = { line: 2, action: 'refused', error: 'person_unclear', question, cells: { division: '331124100' } }
  let sent = ''
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => {
    if (url.endsWith('/a1/answers')) sent = init.body as string
    const items = url.includes('/rows') ? [row] : [{ ...list, state: 'checked', errors: 1, questions: 1 }]
    return Promise.resolve(new Response(JSON.stringify({ items })))
  })
  const hide = show(ImportTab)
  await vi.waitFor(() => expect(at('import-question').textContent).toContain('钱小名 · 13900000001 · 10120'))
  expect(at('import-state').textContent).toContain('有 1 行不能确定是谁')
  expect(at('import-preview').textContent).toMatch(/区划代码.*331124100/s)
  const [apply, answer] = ['import-apply', 'import-answer'].map((id) => at(id) as HTMLButtonElement)
  expect([apply.disabled, answer.disabled]).toEqual([true, true])
  at('import-question').querySelector('input')!.click()
  await vi.waitFor(() => expect(answer.disabled).toBe(false))
  answer.click()
  await vi.waitFor(() => expect(sent).toBe('{"answers":{"q1":"10120"}}'))
  hide()
})

it('words a bad division code from its fields', () => {
  expect(say('why', 'bad_code', 'English', { column: 'division', value: '3.31124E+11' }))
    .toContain('“3.31124E+11”不是区划代码')
})

it('has the division code in the template', () => {
  expect(decodeURIComponent(template)).toContain('区划代码')
})
