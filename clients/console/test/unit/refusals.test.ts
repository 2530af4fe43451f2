import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { createPinia, setActivePinia } from 'pinia'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { i18n } from '../../src/i18n'
import { causeOf, reasonOf } from '../../src/phone/reasons'
import FileMistakes from '../../src/refusals/FileMistakes.vue'
import { attempt, explain } from '../../src/ui/fault'
import { useSettings } from '../../src/ui/settings'
import Toasts from '../../src/ui/Toasts.vue'
import { WireError } from '../../src/wire/http'
import { show } from './page'
import { sources } from './sources'

/** A test in Go (testbed/check/reference) keeps this list of all reasons in the server's source. */
const reasons = readFileSync('test/unit/reasons.txt', 'utf8').trim().split('\n')
const CHINESE = /\p{Script=Han}/u
/** An English text may name a column's Chinese heading, which is shorter. */
const CHINESE_WORDS = /\p{Script=Han}{4}|[，。；]/u
const ENGLISH_WORDS = /[a-z]+ [a-z]+ [a-z]+/i
/** A command's name isn't prose. */
const prose = (text: string) => text.replace(/guantong( [a-z]+)+/g, '')
const refusal = (reason: string, detail = '', fault = 'bad_request') => new WireError(fault, reason, detail)
/** The page's text without what is folded away. */
function unfolded(): string {
  const page = document.body.cloneNode(true) as HTMLElement
  for (const details of page.querySelectorAll('details:not([open])')) details.remove()
  return page.textContent
}

setActivePinia(createPinia())
afterEach(() => { i18n.global.locale.value = 'zh-CN' })

describe('every reason of the server', () => {
  // The detail of radio_refused isn't ours: it has the radio system's own words.
  const detailOf = (reason: string) => (reason === 'radio_refused' ? '' : 'the server has its own words for this')
  const explained = () => reasons.map((r) => [r, explain(refusal(r, detailOf(r)))])
  it.each(['zh-CN', 'en'] as const)('has a text in %s', (locale) => {
    expect(reasons.length).toBeGreaterThan(800)
    expect(reasons.filter((r) => !i18n.global.te(`reason.${r}`, locale))).toEqual([])
  })
  it('is Chinese on a Chinese page', () => {
    expect(explained().filter(([, text]) => !CHINESE.test(text) || ENGLISH_WORDS.test(prose(text)))).toEqual([])
  })
  it('is English on an English page', () => {
    i18n.global.locale.value = 'en'
    expect(explained().filter(([, text]) => CHINESE_WORDS.test(text) || text.includes('own words'))).toEqual([])
  })
  it('names its cause, and not only its fault', () => {
    const general = [...Object.values(i18n.global.getLocaleMessage('zh-CN').fault), '操作失败']
    const saysItself = ['not_allowed', 'unreachable', 'revision_conflict']
    expect(explained().filter(([r, text]) => general.includes(text) && !saysItself.includes(r))).toEqual([])
  })
  it.each(['zh-CN', 'en'] as const)('has the same text on a phone in %s', async (locale) => {
    useSettings().locale = i18n.global.locale.value = locale
    await vi.waitFor(() => expect(reasonOf('calls_full')).toBe(explain(refusal('calls_full'))), 30_000)
    expect(reasons.filter((r) => reasonOf(r) !== explain(refusal(r)))).toEqual([])
    expect(causeOf('from_the_future')).toBe(locale === 'en' ? 'You can’t talk now (cause unknown)' : '现在不能讲话（原因不明）')
  })
})

it.each([
  ['bad_mobile', '"1380" is no mobile number of 11 digits', '手机号须为 11 位数字（“1380”）'],
  ['last_node', 'node b is the last one that serves', '这是最后一个提供服务的节点，不能移除（节点 b）'],
  ['group_twice', 'group 10001 is named twice', '同一个通话组选了两次（号码 10001）'],
  ['bad_step_time', "step 3 (叫应): a step's times are 0 to 30 days", '步骤的时间须在 30 天以内（第 3 步）'],
  ['bad_file', 'line 7: there is no key "txet" here; there may be: text', '文件内容有误 · 没有这个配置项（第 7 行，“txet”）'],
  ['too_many_files', 'a message carries at most 16 files', '附件过多（上限 16）'],
  ['too_large', 'a photo of at most 25165824 bytes', '文件过大（上限 24.0 MB）'],
  ['too_many_plans', 'a site has at most 100 plans: delete one', '预案最多 100 个，请先删除不用的'],
])('keeps the facts of %s', (reason, detail, want) => { expect(explain(refusal(reason, detail))).toBe(want) })

it.each([
  [refusal('from_the_future', 'no room for it', 'full'), '服务器磁盘已满', 'from_the_future: no room for it'],
  [new TypeError('x is not a function'), '系统出错，请通知运维', 'x is not a function'],
])('words %s by its fault, and folds the raw text away', async (err, sentence, raw) => {
  const hide = show(Toasts)
  await attempt(() => Promise.reject(err))
  await nextTick()
  expect(unfolded()).toContain(sentence)
  expect(unfolded()).not.toMatch(/[a-z]/)
  expect(document.body.textContent).toContain(raw)
  hide()
})

it('says in Chinese where a configuration file is wrong', () => {
  const complaints = [
    '/etc/guantong/guantong.yaml: problems.webhooks[0]: "ftp://x" is no address of the web',
    'site.number: 0 is not 1 to 1676', 'line 12: there is no key "lisen" here; there may be: listen',
    'line 3 begins with a tab: indent it by blanks',
  ].join('\n')
  const hide = show(FileMistakes, { complaints })
  expect(unfolded()).toBe('设置有误（配置项 problems.webhooks[0]，“ftp://x”）设置有误（配置项 site.number，上限 1676）'
    + '没有这个配置项（第 12 行，“lisen”）行首有制表符，请改用空格缩进（第 3 行）')
  expect(document.querySelector('details')!.textContent).toContain(complaints)
  hide()
})

it('has no view that prints the raw text of an error', () => {
  const raw = [
    /\{\{ [\w.?]*\.detail \}\}/, /:title="[\w.?]*\.(detail|error)"/, /(why|error): \w+\.error \}/, /\berr\.message\b/,
  ]
  const printing = sources('src').filter((f) => !f.endsWith('ui/fault.ts'))
    .filter((f) => raw.some((pattern) => pattern.test(readFileSync(f, 'utf8'))))
  expect(printing).toEqual([])
})

it('leaves the desk’s texts out of what a phone loads at its start', () => {
  const loaded = new Set(['src/phone/main.ts'])
  for (const file of loaded) {
    for (const [, path] of readFileSync(file, 'utf8').matchAll(/^import (?!type)[^']*from '(\.[^']+)'/gm)) {
      const found = ['.ts', '/index.ts', ''].map((end) => join(dirname(file), path) + end).find(existsSync)
      if (found) loaded.add(found)
    }
  }
  expect(loaded).toContain('src/phone/reasons.ts')
  expect(loaded).not.toContain('src/i18n/index.ts')
})
