import type { Kind, Report, ReportChain, ReportRules } from '../../src/wire/types.ts'
import * as data from './data.ts'
import { incidents } from './duty.ts'

const kinds: Kind[] = [
  { code: '11A01', name: '洪水', counts: ['dead', 'missing', 'injured', 'trapped'], details: ['river', 'water_level'], supplies: true },
  { code: 'OTHER', name: '其他事件', counts: ['dead', 'missing', 'injured', 'trapped'], details: ['cause'] },
]
const rules: ReportRules = {
  limits: [[0, 60], [15, 30], [15, 30], [30, 60], [0, 120]].map(([phone, written]) => ({ phone, written })),
  revision: 0,
}
const [bridge] = incidents
/** The bridge's first report was signed, and a follow-up is due in a few hours. */
const chain = (): ReportChain => ({
  incident: bridge.id, title: bridge.title, place: bridge.place, level: bridge.level, began: bridge.began, sent: 1, waiting: 0, times: { every: 240 },
  due: Date.now() + 3 * 3600e3,
})
const first: Report = {
  id: data.id(9101), incident: bridge.id, stage: 'first', state: 'signed', office: '县应急指挥中心', editor: '王芳', by: 'wangfang', at: bridge.began + 300e3,
  signer: '李强', signed: bridge.began + 600e3, issue: 12, revision: 1,
  form: { kind: '11A01', title: bridge.title, level: 2, place: bridge.place, counts: { dead: 0, trapped: 3 }, supplies: { road: 'cut' }, text: '洪水冲垮桥面，3 人被困' },
}

/** Answers the requests that read reports. */
export function answer(kind: string, key: string): unknown {
  if (kind === 'report-rules') return rules
  if (kind !== 'incidents') return { items: kind === 'report-kinds' ? kinds : kind === 'report-chains' ? [chain()] : [] }
  return key === bridge.id ? { incident: bridge, chain: chain(), reports: [first] } : { incident: incidents.find((x) => x.id === key), reports: [] }
}
