import type {
  NodeInfo, QueuePart, SiteState, Situation, SituationItem, SituationRow, SituationSheet,
} from '../../src/wire/types.ts'
import { START, id } from './data.ts'

const minutesAgo = (n: number) => Date.now() - n * 60e3
const item = (kind: SituationItem['kind'], more: Partial<SituationItem>): SituationItem => ({ kind, id: id(), ...more })
const items = (): SituationItem[] => [
  item('alert', { state: 'raised', who: '赵磊', where: '抢险一队', since: minutesAgo(1) }),
  item('incident', { state: '2', who: '张村桥梁垮塌', where: '张村 2 组', since: START + 94 * 60e3 }),
  item('incident', { state: '3', who: '北堤 12 号桩管涌', where: '北堤', since: START + 30 * 60e3 }),
  item('order', { state: 'waiting', what: '北堤全体人员立即撤离至一中集结点', count: 29, of: 31, since: minutesAgo(4) }),
  item('call', { who: '13912345678', where: '值班席', since: minutesAgo(0.3) }),
  item('site', { state: 'cut_off', who: '大邑县', since: minutesAgo(190) }), item('node', { state: 'unreachable', who: 'node-3', since: minutesAgo(2) }),
  item('gateway', { state: 'down', who: '天通 02', what: 'no_signal', since: minutesAgo(7) }), item('person', { who: '孙强', since: minutesAgo(34) }),
  item('unsigned', { what: '省厅要求 16:00 前上报转移人数', who: '王芳', count: 2, of: 3, since: minutesAgo(118) }),
  item('talk', { who: '张伟', where: '消防救援', since: minutesAgo(0.1) }),
]

const TOWNSHIPS = ('河口镇 山顶乡 古市镇 玉岩镇 象溪镇 大东坝镇 新兴镇 叶村乡 斋坛乡 三都乡 竹源乡 四都乡 赤寿乡 樟溪乡 枫坪乡 ' +
  '板桥畲族乡 裕溪乡 安民乡 西屏街道 水南街道').split(' ')

/** The leader's table on a bad night. The first township has only Beidou, and the second is cut off. */
export function sheet(townships = TOWNSHIPS.length): SituationSheet {
  const fibre = { bearer: 'internet', ready: true, frames: true, rate: 1e7, drain_ms: 0 }
  const unwell = [
    { thin: true, links: [{ bearer: 'beidou', ready: true, thin: true, rate: 10 }] },
    { state: 'cut_off', heard: minutesAgo(47), links: [] },
  ]
  const site = (n: number, name: string, more = {}) =>
    ({ site: n, name, state: 'reachable', queue: [], links: [fibre], ...more }) as unknown as SiteState
  const sites = Array.from({ length: townships }, (_, i) => site(i + 3, TOWNSHIPS[i % TOWNSHIPS.length], unwell[i]))
  const said = (count: number, minutes: number, late = minutes > 120) => ({ count, at: minutesAgo(minutes), late })
  const none = { count: 0 }
  const figures: SituationRow['figures'][] = [
    { calls: said(2, 12, true), moved: said(1286, 38, true), to_move: said(1500, 38), missing: said(3, 11, true) },
    { moved: said(40, 75, true) },
    { calls: said(1, 25), trapped: said(12, 25), missing: said(2, 25), injured: said(14, 25), dead: said(1, 190) },
    { calls: none },
  ]
  const usual = (i: number) =>
    ({ calls: none, moved: said(31 * i, 8 * i), to_move: said(35 * i, 9), dead: said(0, 8 * i) })
  const rows = sites.map((s, i): SituationRow => ({
    site: s.site, name: s.name, state: s.state, delayed: i < 2, untaken: i ? 0 : 1, figures: figures[i] ?? usual(i),
  }))
  rows.push({ site: 2, name: '江城县', state: 'here', figures: { calls: none, moved: said(74, 5) } })
  const total: SituationRow = { untaken: 1, delayed: true, unsigned: true, figures: {} }
  for (const [key, x] of rows.flatMap((row) => Object.entries(row.figures))) {
    total.figures[key] = { ...said((total.figures[key]?.count ?? 0) + x.count, 75, true), at_least: true }
  }
  const above = site(1, '江州市', { our_parent: true })
  return { site: '江城县', time: Date.now(), sites: [above, ...sites], table: { rows, total } }
}

/** The content of a screen in the command room. */
export function situation(node: string, nodes: NodeInfo[]): Situation {
  const list = items()
  const counts: Situation['counts'] = {}
  for (const x of list) counts[x.kind] = (counts[x.kind] ?? 0) + 1
  const matter = (of: SituationItem['kind'], kind: QueuePart['kind'], object: QueuePart['object']) => {
    const { id: key, who, what: words, since = 0 } = list.find((x) => x.kind === of)!
    return { id: key, lead: { kind, object, key, who, words, since, stage: 0 } }
  }
  const matters = [matter('alert', 'sos', 'alert'), matter('order', 'order', 'order'), matter('site', 'dark_site', 'site')]
  const queue = { items: matters, total: matters.length, lives: 1 }
  return { ...sheet(), site: '江城市应急指挥中心', node, version: '0.1.0', nodes, items: list, counts, queue }
}
