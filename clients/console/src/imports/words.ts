import { i18n } from '../i18n'
import { explain } from '../ui/fault'
import { WireError } from '../wire/http'

/** The columns of a list by their API names, with the headings of the template. */
export const columns: Record<string, string> = {
  number: '号码', name: '姓名', kind: '类型', org: '单位', department: '部门', duty: '职务', mobile: '手机', user: '登录名', roles: '角色', extension: '分机', class: '外线权限',
  groups: '通话组', deputy: '替补', superior: '上级', radio: '电台号', beidou: '北斗卡号', division: '区划代码',
}

/** The template's sample rows: a duty officer, and the duty room's telephone. An apostrophe keeps a zero. */
const example = [
  '10201,张三,人员,应急局,指挥中心,值班员,13800000000,zhangsan,终端用户,,,10001;10002,,,7012345,,',
  `10301,值班室话机,话机,应急局,,,,,,'0301,,10001,,,,,`,
]
/** The byte order mark makes spreadsheet programs read the file as UTF-8. */
export const template = 'data:text/csv;charset=utf-8,' + encodeURIComponent('\uFEFF' + [Object.values(columns).join(), ...example].join('\r\n') + '\r\n')

/** Picks from the server's English detail the first text in double quotes, and the 7 of "row 7". */
function parseDetail(detail: string): { what: string; row: string } {
  return { what: /"((?:[^"\\]|\\.)*)"/.exec(detail)?.[1] ?? '', row: /row (\d+)/.exec(detail)?.[1] ?? '' }
}

/** The cell that a refusal or warning is about. */
interface Cell { column?: string; value?: string }

/** A refusal or warning in the reader's language. */
export function say(kind: 'why' | 'warn', reason: string, detail = '', cell: Cell = {}): string {
  const { t, te } = i18n.global
  const fields = cell.column ? { what: cell.value, column: columns[cell.column] } : parseDetail(detail)
  if (te(`imports.${kind}.${reason}`)) return t(`imports.${kind}.${reason}`, fields)
  return explain(new WireError('bad_request', reason, detail))
}

/** Explains an error with the texts of imports, if they have one for it. */
export function explainImport(err: unknown): string {
  const known = err instanceof WireError && i18n.global.te(`imports.why.${err.reason}`)
  return known ? say('why', err.reason, err.detail) : explain(err)
}
