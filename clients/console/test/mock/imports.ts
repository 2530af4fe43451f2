import type { Import } from '../../src/wire/types.ts'

const lists: Import[] = []
let rows: { cells: Record<string, string> }[] = []
const fieldOfHeading: Record<string, string> = { 号码: 'number', 姓名: 'name', 类型: 'kind', 登录名: 'user' }

/** Answers requests about imports. Every row is valid in the mock. */
export function answer(id?: string, verb?: string): unknown {
  if (!id) return { items: lists }
  if (verb === 'rows') return { items: rows.map((r, i) => ({ ...r, line: i + 2, number: Number(r.cells.number), action: 'create' })) }
  if (verb === 'sheets') {
    return { items: rows.map((r, i) => ({ line: i + 2, number: Number(r.cells.number), name: r.cells.name, user: r.cells.user, password: 'mQ4t-8vRz-2nKc' })) }
  }
  return lists.find((l) => l.id === id)
}

/** Reads a CSV list, imports it, and keeps its account sheets. */
export function act(c: { user: string; raw: Buffer; query: URLSearchParams }, id?: string, verb?: string): unknown {
  if (!id) {
    const [head = '', ...lines] = c.raw.toString().trim().split('\r\n')
    rows = lines.map((l) => ({ cells: Object.fromEntries(l.split(',').map((v, k) => [fieldOfHeading[head.split(',')[k]] ?? '', v])) }))
    lists.unshift({
      id: 'ab'.repeat(16), name: c.query.get('name') ?? '', by: c.user, at: Date.now(), state: 'checked', rows: rows.length, done: rows.length,
      new: rows.length, changed: 0, errors: 0, warned: 0, left: 0, sheets: 0,
    })
    return lists[0]
  }
  const list = lists.find((l) => l.id === id)!
  Object.assign(list, verb === 'start' ? { state: 'done', sheets: list.rows } : { sheets: 0 })
  return verb === 'start' ? list : undefined
}
