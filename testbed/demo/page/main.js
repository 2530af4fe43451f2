import { entrance, switchboard } from './controls.js'
import { h, patch } from './dom.js'
import { journeys, night } from './journeys.js'
import { network } from './network.js'
import { mark, tour } from './tour.js'
import { lang, t } from './words.js'

// Each refresh asks every server, so the page slows down while nothing happens.
const REFRESH_MS = 1000
const IDLE_REFRESH_MS = 4000
const IDLE_AFTER_MS = 60e3
let clickedAt = 0
let refreshedAt = 0

/** @type {View | undefined} Absent while the demonstration doesn't answer. */
let view
let refusal = ''

const header = () => h('header', {},
  h('h1', {}, '贯通 Guantong'), h('mark', {}, t('演示', 'DEMO')),
  h('p', {}, t('虚构的县，真实的服务器，模拟的链路', 'An invented county: real servers, emulated links')),
  entrance('city', t('市调度台', "City's desk"), 'top-city'),
  entrance('county', t('县调度台', "County's desk"), 'top-county'),
  entrance('rivermouth', t('乡镇调度台', "Township's desk"), 'top-township'),
  entrance('phone', t('手机', 'Phone')),
  h('a', { 'href': `?lang=${t('en', 'zh')}${location.hash}`, 'data-testid': 'language' }, t('English', '中文')))

function draw() {
  const content = view
    ? [h('main', {}, network(view), night(view), journeys(view)), h('aside', {}, tour(view), switchboard(view))]
    : h('p.ended', {}, t('演示已结束或没有应答。重新启动后，请打开新的地址。',
      "The demonstration has ended or doesn't answer. After a new start, open its new address."))
  patch(document.body, h('body', {}, header(), content, refusal && h('p.refusal', { role: 'alert' }, refusal)))
}

async function refresh() {
  refreshedAt = Date.now()
  view = await fetch('view').then((r) => r.json()).catch(() => undefined)
  draw()
}

/** Works controls in turn, and returns the first refusal. @param {string[]} ids */
async function use(ids) {
  for (const id of ids) {
    const method = id.startsWith('-') ? 'DELETE' : 'POST'
    const answer = await fetch(`controls/${id.replace(/^-/, '')}?lang=${lang}`, { method })
    if (!answer.ok) return answer.text()
  }
  return ''
}

document.addEventListener('click', async (event) => {
  clickedAt = Date.now()
  const clicked = event.target instanceof Element ? event.target.closest('a, button') : null
  if (clicked instanceof HTMLAnchorElement && clicked.pathname.endsWith('/phone')) {
    event.preventDefault()
    open(clicked.href, '_blank', 'noopener,width=400,height=780')
  }
  const task = clicked?.closest('[data-task]')?.getAttribute('data-task')
  if (task) mark(task, { began: Date.now() })
  refusal = await use(clicked?.getAttribute('data-use')?.split(' ') ?? []).catch(String)
  if (task && refusal) mark(task, {})
  await refresh()
})
addEventListener('hashchange', draw)

document.documentElement.lang = t('zh-CN', 'en')
document.title = t('贯通演示', 'Guantong demonstration')
for (;;) {
  const idle = Date.now() - clickedAt > IDLE_AFTER_MS && !view?.totals.waiting
  if (!idle || Date.now() - refreshedAt >= IDLE_REFRESH_MS) await refresh()
  await new Promise((done) => setTimeout(done, REFRESH_MS))
}
