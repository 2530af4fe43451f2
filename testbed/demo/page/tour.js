import { entrance } from './controls.js'
import { h } from './dom.js'
import { bearerNames, t } from './words.js'

/**
 * A task is done when the servers say so: then it has a result. Without `use`, it opens the county's desk.
 * @typedef {{ id: string, label: string, use?: string, result: (view: View, began: number) => Result | false }} Task
 * @typedef {Bearer | keyof typeof results} Result
 */

const results = {
  radio: t('已发到电台', 'Sent to the radio'),
  leader: t('新主节点已接替', 'A new node took over'),
  repaired: t('补发完毕，无重复', 'Caught up, none twice'),
}
/** @type {Record<string, string>} */
const resultTexts = { ...results }
for (const [bearer, name] of Object.entries(bearerNames)) resultTexts[bearer] = t(`经${name}到达`, `Came by: ${name}`)

/** @type {Bearer[]} */
const ladder = ['fibre', 'satellite', 'shortwave', 'beidou', 'stick']

/**
 * Leaves Rivermouth one bearer as its best, whatever was switched before, and sends a message.
 * @type {(bearer: Bearer, label: string, more?: { before?: string, after?: string }) => Task}
 */
function sendBy(bearer, label, { before = '', after = '' } = {}) {
  const cuts = ladder.slice(0, -1).map((b, i) => `${i < ladder.indexOf(bearer) ? '' : '-'}cut-rivermouth-${b}`)
  return {
    id: bearer, label, use: [before, ...cuts, 'write-rivermouth', after].join(' ').trim(),
    result(view, began) {
      const own = view.journeys?.filter((j) => j.from === 'rivermouth' && Date.parse(j.written) >= began).at(-1)
      return !!own?.arrived && (own.by ?? false)
    },
  }
}

/** @type {(view: View, state: Machine['state']) => boolean} */
const countyHas = (view, state) => view.places.some((p) => !p.lines && p.machines?.some((m) => m.state === state))

/** @type {{ title: string, text: string, tasks: Task[] }[]} */
const steps = [{
  title: t('和电台通话', 'Talk to a radio'),
  text: t('打开县调度台，允许使用麦克风并打开声音，按住空格键讲话。巡堤队会用电台复述你的话。调度台不要关，回到本页继续。',
    'Open the desk, allow microphone and sound, hold the space bar and speak. A patrol reads your words back '
    + 'over its radio. Leave the desk open, and come back here.'),
  tasks: [{
    id: 'talk', label: t('打开县调度台', "Open the county's desk"),
    result: (view) => view.radio.sent > 0 && 'radio',
  }],
}, {
  title: t('断电：通话不停', 'No power: speech goes on'),
  text: t('巡堤队开始报数，三秒后县里的主节点断电。请听调度台：报数不停，其余两个节点选出新的主节点。',
    "The patrol starts counting. Three seconds later the county's leading server is killed. Listen: the counting "
    + 'goes on, and the other two elect a new leader.'),
  tasks: [{
    id: 'leader', label: t('切断主节点电源', 'Kill the leader'), use: 'kill-leader',
    result: (view) => countyHas(view, 'off') && countyHas(view, 'leader') && 'leader',
  }],
}, {
  title: t('断网：改走卫星', 'No fibre: the satellite takes over'),
  text: t('河口镇给县里发加急消息。光纤切断后，服务器最多半分钟察觉，消息自动改走卫星。请看“站间消息”。',
    'Rivermouth sends urgent messages to the county. After a cut, its server notices within half a minute and '
    + 'takes the satellite. Watch the list of messages.'),
  tasks: [
    sendBy('fibre', t('发一条消息', 'Send a message'), { before: 'repair' }),
    sendBy('satellite', t('切断光纤，再发', 'Cut the fibre, and send')),
  ],
}, {
  title: t('卫星也断：短波和北斗', 'No dish: shortwave and Beidou'),
  text: t('卫星也中断后，消息改走每秒 300 比特的短波。北斗卡每分钟只能发 229 字节，这一步把一分钟缩短为 5 秒。',
    'The dish goes too, and the server turns to shortwave at 300 bit/s. A Beidou card sends 229 bytes a minute; '
    + 'this step shortens that minute to 5 s.'),
  tasks: [
    sendBy('shortwave', t('吹倒天线，再发', 'Lose the dish, and send'), { before: '-shorten-beidou' }),
    sendBy('beidou', t('短波故障，再发', 'Break shortwave, and send'), { before: 'shorten-beidou' }),
  ],
}, {
  title: t('断路：摩托车送U盘', 'No road: a stick on a motorcycle'),
  text: t('链路全断，河口镇照常工作，消息存在本地，由摩托车带到县里。链路恢复后也不会重复。之后可以试试“模拟台风之夜”。',
    'With no link at all, Rivermouth goes on alone and stores the message for a rider. When the links return, nothing '
    + 'comes twice. Then try "Play a bad night".'),
  tasks: [
    sendBy('stick', t('全部切断，派摩托车', 'Cut all, send the rider'), { after: 'ride-rivermouth' }),
    {
      id: 'repair', label: t('全部恢复', 'Repair everything'), use: 'repair -shorten-beidou',
      result: (view) => !view.totals.waiting && !view.totals.doubled
        && view.places.every((p) => !p.waiting && !p.lines?.some((l) => l.bearer !== 'stick' && (l.cut || !l.up)))
        && 'repaired',
    },
  ],
}]

// The tab remembers the tasks through a reload or a change of language.
const key = (/** @type {string} */ id) => `${location.pathname}${id}`
/** @type {(task: Task) => { began?: number, result?: Result | false }} */
const progress = (task) => JSON.parse(sessionStorage.getItem(key(task.id)) ?? '{}')

/** @type {(id: string, state: ReturnType<typeof progress>) => void} */
export const mark = (id, state) => sessionStorage.setItem(key(id), JSON.stringify(state))

/** @param {Task} task */
function taskRow(task) {
  const testid = `task-${task.id}`
  const { began, result } = progress(task)
  return h('li', { 'data-task': task.id, 'data-testid': `${testid}-row`, 'data-state': result && 'done' },
    task.use
      ? h('button', { 'data-use': task.use, 'data-testid': testid }, task.label)
      : entrance('county', task.label, testid),
    result ? h('span.good', {}, `✓ ${resultTexts[result]}`) : !!began && h('span.waits', {}, t('等待中…', 'Waiting…')))
}

/** @param {View} view */
export function tour(view) {
  for (const task of steps.flatMap((s) => s.tasks)) {
    const { began, result } = progress(task)
    if (began && !result) mark(task.id, { began, result: task.result(view, began) })
  }
  const at = Math.max(0, steps.findIndex((_, i) => location.hash === `#${i + 1}`))
  return h('section.tour', {},
    h('nav', {}, h('span.dim', {}, t('三分钟导览', 'Three-minute tour')),
      steps.map((s, i) => h(s.tasks.every((task) => progress(task).result) ? 'a.step.good' : 'a.step',
        { 'href': `#${i + 1}`, 'title': s.title, 'aria-current': i === at, 'data-testid': `step-${i + 1}` },
        String(i + 1))),
      h('a.next', { 'href': `#${at + 2}`, 'data-testid': 'next', 'hidden': !steps[at + 1] }, t('下一步 →', 'Next →'))),
    h('h2', {}, steps[at].title), h('p', {}, steps[at].text), h('ul', {}, steps[at].tasks.map(taskRow)))
}
