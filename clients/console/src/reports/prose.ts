import type { Report } from '../wire/types'
import { zh } from './form_texts'
import { severeExceedsInjured } from './typed'
import { toField } from '../ui/time'

// The print-out goes to Chinese offices, so it is Chinese in every language of the console.

const parts = (ms: number) => toField(ms).split(/\D/).map(Number)
export const date = (ms: number): string => { const [y, m, d] = parts(ms); return `${y}年${m}月${d}日` }
export const moment = (ms: number): string => { const [, m, d, h, min] = parts(ms); return `${m}月${d}日${h}时${String(min).padStart(2, '0')}分` }

/** Offices number follow-ups in words: 续报一 (follow-up 1), 续报十二 (follow-up 12). */
export function numeral(n: number): string {
  if (n >= 100) return String(n)
  const digit = (d: number) => ' 一二三四五六七八九'[d].trim()
  return n < 10 ? digit(n) : `${n >= 20 ? digit(Math.floor(n / 10)) : ''}十${digit(n % 10)}`
}
export const stageName = (r: Pick<Report, 'stage' | 'number'>): string => zh.stage[r.stage] + numeral(r.number ?? 0)

/** Adds a full stop, unless the text ends with punctuation. */
const sentence = (text: string) => (!text || /[。！？.!?…”）]$/.test(text) ? text : `${text}。`)
const lines = (text = '') => text.split('\n').map((l) => sentence(l.trim())).filter(Boolean)
/** The levels 1 to 4: especially serious, serious, large, ordinary. */
const levels = ['', '特别重大', '重大', '较大', '一般']

/** The opening: who told what and when. A later report doesn't tell the beginning again. */
function opening(r: Report, kind: string): string {
  const f = r.form
  // "The final report (or: the latest news) on <title> follows. The incident is rated as <level>."
  const rated = f.level ? `事件等级为${levels[f.level]}。` : ''
  if (r.stage !== 'first') return `现将${f.title}${r.stage === 'final' ? '处置情况终报' : '最新情况续报'}如下。${rated}`
  // "At <time>, <source> reported: at about <time>, <kind> occurred at <place> (<longitude>, <latitude>),
  // first rated as <level>."
  const heard = f.learned || f.source ? `${f.learned ? `${moment(f.learned)}，` : ''}接${f.source ?? ''}报告：` : ''
  const where = f.lat === undefined || f.lon === undefined
    ? ''
    : `（${f.lon < 0 ? '西经' : '东经'}${Math.abs(f.lon).toFixed(4)}°，${f.lat < 0 ? '南纬' : '北纬'}${Math.abs(f.lat).toFixed(4)}°）`
  const level = f.level ? `，初判为${levels[f.level]}级别` : ''
  return `${heard}${f.occurred ? `${moment(f.occurred)}许，` : ''}${f.place ?? ''}${where}发生${f.kind === 'OTHER' ? '突发事件' : kind}${level}。`
}

/** The figures. Counts that aren't known are left out, so that nobody reads them as zero. */
function figures(r: Report): string {
  const f = r.form
  // 其中 is "of whom". Houses are counted in 间 (rooms), all else in 人 (people).
  const ofWhom = f.counts?.injured && !severeExceedsInjured(f.counts) ? '其中' : ''
  const counts = Object.keys(zh.count).filter((k) => f.counts?.[k] !== undefined)
    .map((k) => `${k === 'severe' ? ofWhom : ''}${zh.count[k]}${f.counts![k]}${k === 'collapsed' ? '间' : '人'}`)
  const supplies = Object.keys(zh.supply).filter((k) => f.supplies?.[k]).map((k) => zh.supply[k] + zh.supply_state[f.supplies![k]])
  const details = Object.entries(f.details ?? {}).map(([k, v]) => `${zh.detail[k] ?? k}：${v}`)
  // "As of <time>, <counts>", or without counts "casualties are being verified".
  const until = `截至${moment(r.signed || r.at)}，`
  return [counts.length ? until + counts.join('，') : '人员伤亡情况正在核实', supplies.join('，'), details.join('；')].map(sentence).join('')
}

export interface Section { heading: string; paragraphs: string[] }

/** A report's form as the numbered sections of a special report (专报). */
export function sections(r: Report, kind: string): Section[] {
  const f = r.form
  // The headings: latest news or basic facts; measures taken; assessment or outlook; requests.
  const all: [string, string[]][] = [
    [r.stage === 'follow_up' ? '最新情况' : '基本情况', [...(r.stage === 'first' ? [opening(r, kind)] : []), figures(r), ...lines(f.text)]],
    ['处置情况', lines(f.measures)], [r.stage === 'final' ? '总结评估' : '发展趋势', lines(f.trend)], ['请求事项', lines(f.requests)],
  ]
  const numbered = all.filter(([, p]) => p.length)
    .map(([h, paragraphs], i, list) => ({ heading: list.length > 1 ? `${numeral(i + 1)}、${h}` : '', paragraphs }))
  // "In charge at the scene: <contact>" and "Further reports will follow."
  const closing = [f.contact ? sentence(`现场负责人：${f.contact}`) : '', r.stage === 'final' ? '' : '后续情况将及时续报。'].filter(Boolean)
  return [...(r.stage === 'first' ? [] : [{ heading: '', paragraphs: [opening(r, kind)] }]), ...numbered, { heading: '', paragraphs: closing }]
}
