import { entrance } from './controls.js'
import { h } from './dom.js'
import { bearerNames, duration, lang, t } from './words.js'

/** @param {Journey} j */
function way(j) {
  const tried = j.tried ?? (j.arrived ? [] : [[]])
  const before = j.arrived && tried.at(-1)?.join() === j.by ? tried.slice(0, -1) : tried
  const steps = before.slice(-4).map((bearers, i, all) => h(j.arrived || i < all.length - 1 ? 'span.past' : 'span', {},
    bearers.map((b) => bearerNames[b]).join(' + ') || t('本地保存', 'Stored')))
  return j.arrived && j.by ? [...steps, h(`b.${j.by}`, {}, bearerNames[j.by])] : steps
}

/** @param {Journey} j */
function result(j) {
  const took = duration((j.arrived ? Date.parse(j.arrived) : Date.now()) - Date.parse(j.written))
  const copies = j.entries?.length ?? 0
  if (copies === 0) return h('td.waits', {}, t(`已等待 ${took}`, `waiting for ${took}`))
  if (copies > 1) return h('td.bad', {}, t(`重复：收到 ${copies} 份`, `arrived ${copies} times`))
  return h('td.good', {}, t(`✓ ${took}到达，1 份`, `✓ arrived once, in ${took}`))
}

/** @param {View} view */
export function journeys(view) {
  const name = (/** @type {string} */ id) => view.places.find((p) => p.id === id)?.name[lang]
  const { waiting, arrived, doubled } = view.totals
  const rows = view.journeys?.map((j) => h('tr', { 'data-testid': 'journey' },
    h('td', {}, `${name(j.from)} → ${name(j.to)}`), h('td.text', { title: j.text }, j.text),
    h('td.way', {}, way(j)), result(j)))
  return h('section.journeys', {},
    h('h2', {}, t('站间消息', 'Messages between places'), h('small', {},
      t(`等待 ${waiting} · 到达 ${arrived} · 重复 ${doubled}`, `${waiting} waiting · ${arrived} arrived · ${doubled} doubled`))),
    rows ? h('table', {}, h('tbody', {}, rows)) : h('p.dim', {},
      t('点“发消息”，或在调度台、手机的联络组里写一条。', 'Press "Send a message", or write to a 联络组 (liaison group) at a desk.')))
}

/** @param {View} view */
export const night = (view) => view.night && h('section.night', {},
  h('h2', {}, t('台风之夜', 'The bad night'), entrance('county', t('去县调度台处置', "Handle it at the county's desk"), 'handle')),
  h('ol', {}, view.night.map((scene) => h(scene.failure ? 'li.bad' : 'li', { title: scene.failure },
    scene.what[lang], scene.failure && t('（未发生：服务器未受理）', " (didn't happen: no server took it)")))))
