import { control, entrance } from './controls.js'
import { h } from './dom.js'
import { amount, bearerNames, duration, lang, t } from './words.js'

const REAL_PERIOD_S = 60

const machineStates = {
  off: t('已断电', 'no power'),
  silent: t('尚无应答', 'no answer yet'),
  no_quorum: t('节点不过半', 'no quorum'),
  running: t('运行中', 'running'),
  leader: t('主节点', 'leader'),
}
const radioStates = {
  off: t('电台不通', 'Radio is off'),
  quiet: t('电台守听中', 'Radio is quiet'),
  talks: t('电台正在讲话', 'Radio is talking'),
  listens: t('电台正在收听', 'Radio is receiving'),
}

/** @type {Map<string, { octets: number, at: number }>} When each line's counter last grew. */
const traffic = new Map()

/** @type {(id: string, octets: number) => boolean} */
function carries(id, octets) {
  const last = traffic.get(id) ?? { octets, at: 0 }
  const at = octets > last.octets ? Date.now() : last.at
  traffic.set(id, { octets, at })
  return Date.now() - at < 2000
}

/** @param {Line} l */
function properties(l) {
  if (l.bearer === 'stick') return `${duration(l.delay_ms ?? 0)}${t('（已缩短）', ' (shortened)')}`
  if (l.period_s) {
    const shortened = l.period_s < REAL_PERIOD_S ? t('（已缩短）', ' (shortened)') : ''
    return `${l.packet} B / ${duration(l.period_s * 1000)}${shortened}`
  }
  return amount(l.rate ?? 0, 'bit/s') + (l.delay_ms ? ` · ${l.delay_ms} ms` : '')
}

/** @type {(l: Line, dark: boolean) => [style: string, note: string]} */
function condition(l, dark) {
  if (l.bearer === 'stick') {
    if (!l.ride) return ['parked', '']
    return ['parked', l.ride <= 1 ? t('送往县里', 'riding there') : t('返程', 'riding back')]
  }
  if (l.cut) return ['cut', l.up ? t('已断，尚未察觉', 'cut, not noticed yet') : t('已断', 'cut')]
  if (dark || l.dead) return ['down', t('一端断电', 'an end has no power')]
  if (!l.up) return ['down', t('连接中', 'connecting')]
  return l.rain ? ['rain', t('雨衰', 'rain')] : ['up', '']
}

const isDark = (/** @type {Place} */ p) => p.machines?.every((m) => m.state === 'off') ?? false

/** @type {(l: Line, p: Place, county: Place) => HTMLElement} */
function lane(l, p, county) {
  const id = `${p.id}-${l.bearer}`
  const [style, note] = condition(l, isDark(p) || isDark(county))
  const counter = l.period_s ? `${l.packets ?? 0} ${t('条', 'sent')}` : amount(l.octets, 'B')
  const attributes = { 'data-testid': `line-${id}`, 'data-state': style, 'data-busy': carries(id, l.octets) }
  return h(`li.lane.${l.bearer}`, attributes,
    h('b', {}, bearerNames[l.bearer]),
    h('span', {}, note && h('em', {}, `${note} `), (!note || style === 'rain') && properties(l)),
    h('small', { title: t('线路上传送的总量，含重试', 'All that the line has carried, with retries') }, counter),
    l.ride ? h('progress', { value: l.ride <= 1 ? l.ride : 2 - l.ride }) : h('i', {}))
}

/** @type {(m: Machine, name?: string) => HTMLElement} */
const machine = (m, name) => h('div.machine', { 'data-testid': `machine-${m.id}`, 'data-state': m.state },
  name && h('b', {}, name),
  h('span', {}, machineStates[m.state]),
  h('a', { href: `configurations/${m.id}`, target: '_blank' }, t('配置', 'config')),
  name && m.devices && h('small', {}, t('接电台、短波和北斗', 'has the radios and Beidou')))

/** @type {(p: Place, county: Place, view: View) => HTMLElement} */
const spoke = (p, county, view) => h('div.spoke', {},
  h('div.place', { 'data-dark': isDark(p) },
    h('h3', {}, p.name[lang]),
    p.machines?.map((m) => machine(m)),
    view.controls.filter((c) => c.id === `write-${p.id}`).map(control),
    (p.township || p.id === 'city') && entrance(p.id, t('调度台', 'Desk'))),
  h('ul', {}, p.lines?.map((l) => lane(l, p, county))))

/** @param {View} view */
export function network(view) {
  const [county] = view.places.filter((p) => !p.lines)
  const side = (/** @type {boolean} */ townships) =>
    view.places.filter((p) => p.lines && !!p.township === townships).map((p) => spoke(p, county, view))
  return h('section.network', { 'aria-label': t('网络', 'Network') },
    h('div.side', {}, side(false)),
    h('div.place.hub', { 'data-dark': isDark(county) },
      h('h3', {}, county.name[lang]),
      county.machines?.map((m, i) => machine(m, `${t('节点', 'Node ')}${i + 1}`)),
      h('p.radio', { 'data-testid': 'radio', 'data-state': view.radio.state }, radioStates[view.radio.state]),
      entrance(county.id, t('调度台', 'Desk'))),
    h('div.side.townships', {}, side(true)))
}
