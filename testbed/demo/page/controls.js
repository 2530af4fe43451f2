import { h } from './dom.js'
import { lang, t } from './words.js'

// A click on an element with data-use works the controls that it lists, in turn. "-id" turns a switch off.

/** @param {Control} c */
export const control = (c) => h('button', {
  'data-testid': c.id, 'data-use': c.on ? `-${c.id}` : c.id, 'disabled': c.busy,
  ...(c.on === undefined ? {} : { 'role': 'switch', 'aria-checked': String(c.on) }),
}, c.label[lang])

/** @type {(id: string, label: string, testid?: string) => HTMLElement} */
export const entrance = (id, label, testid = `open-${id}`) =>
  h('a.button', { 'href': `open/${id}?lang=${lang}`, 'target': '_blank', 'data-testid': testid }, `${label} ↗`)

const headings = {
  network: t('断网', '断网 No network'),
  power: t('断电', '断电 No power'),
  road: t('断路', '断路 No road: a motorcycle takes the path'),
  other: t('其他', 'More'),
}

/** @param {View} view */
export const switchboard = (view) => h('section.switches', {}, Object.entries(headings).flatMap(([heading, title]) => [
  h('h2', {}, title),
  h(`div.${heading}`, {}, view.controls.filter((c) => c.heading === heading).map(control)),
]))
