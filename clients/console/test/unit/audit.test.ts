import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, it } from 'vitest'
import { action, detail, kinds, person, result, source, target } from '../../src/audit/words'
import { zh } from '../../src/i18n/table'
import { useRecord } from '../../src/record/store'
import type { Audit } from '../../src/wire/types'

const entry = (more: Partial<Audit>): Audit => ({
  seq: 1, at: Date.UTC(2026, 0, 2, 3, 4), by: 'zhang3', action: 'group.set', result: 'ok',
  alg: '', prev: '', hash: '', ...more,
})
beforeEach(() => {
  setActivePinia(createPinia())
  const record = useRecord()
  record.groups.set(10001, { number: 10001, name: '指挥一组' } as never)
  record.units.set(10101, { number: 10101, name: '张三' } as never)
  record.people.set('zhang3', 10101)
})

it('names people and things, not numbers, paths or IDs', () => {
  expect(person(entry({}))).toBe('张三（zhang3）')
  expect(person(entry({ by: 'gone' }))).toBe('gone')
  expect(person(entry({ by: 'operator' }))).toBe('运维（服务器命令行）')
  expect(target(entry({ target: '10001/10101' }))).toBe('指挥一组 张三')
  expect(target(entry({ action: 'refused', target: 'PUT /api/v1/groups/10001' }))).toBe('通话组 指挥一组')
  expect(target(entry({ action: 'refused', target: 'POST /api/v1/me/password' }))).toBe('本人登录')
  expect(target(entry({ target: 'a'.repeat(32) }))).toBe('')
  expect(target(entry({ action: 'conference.act', target: `${'0f'.repeat(16)} mute` }))).toBe('静音')
  expect(target(entry({ action: 'layer.add', target: '全县 水系' }))).toBe('全县 水系')
})
it("explains the server's details in words", () => {
  expect(detail(entry({ detail: 'and 12 times more within 10 s' }))).toBe('10 秒内又发生 12 次')
  expect(detail(entry({ detail: 'from 1767322800000 to 1767326400000' }))).toMatch(/11:00:00 – .*12:00:00/)
  expect(detail(entry({ detail: 'ab'.repeat(16) }))).toBe('')
  expect(detail(entry({ detail: '请立即撤离' }))).toBe('请立即撤离')
  expect(source(entry({ from: 'control socket of node-2' }))).toBe('服务器 node-2')
  expect(source(entry({ from: '10.0.0.7' }))).toBe('10.0.0.7')
  expect([action(entry({})), result(entry({ result: 'wrong_password' }))]).toEqual(['设置通话组', '登录名或密码不对'])
})
it('has every action in one of the filters', () => {
  const all = Object.values(kinds).flatMap((k) => k.split(','))
  const actions = Object.keys(zh.action)
  const found = (a: string) => all.some((k) => a === k.replaceAll('.', '_') || a.startsWith(k.replaceAll('.', '_') + '_'))
  expect(actions.filter((a) => !found(a))).toEqual([])
})
it('says that a number is a group if its name is unknown', () => {
  expect(target(entry({ action: 'member.set', target: '19142/10101' }))).toBe('通话组 19142 张三')
  expect(target(entry({ action: 'member.delete', target: '10001/10999' }))).toBe('指挥一组 10999')
  const move = entry({ action: 'member.move', target: '10001 → 19142', detail: '10101 10999' })
  expect([target(move), detail(move)]).toEqual(['指挥一组 → 通话组 19142', '张三、10999'])
})
