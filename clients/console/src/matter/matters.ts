import { h, watch } from 'vue'
import AlertFacts from '../alerts/AlertFacts.vue'
import { historyOf, takenWords } from '../alerts/history'
import { fromEndedDevice } from '../alerts/presses'
import { useReach } from '../alerts/reach'
import { cutWords, isPhoneOffline } from '../alerts/row'
import { useAlerts } from '../alerts/store'
import FileButton from '../duty/FileButton.vue'
import { i18n } from '../i18n'
import PlaceLink from '../map/PlaceLink.vue'
import { realMarks } from '../plans/marked'
import type { Action, Mark, Matter, Source, Step } from '../queue/matter'
import { dotted, kindName, some, standing } from '../queue/matter'
import { useQueue } from '../queue/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { go } from '../ui/view'
import { useVoice } from '../voice/store'
import { actionsOf, callBack, reply } from './actions'
import { earlyID } from './early'
import { isGathered, useOpenMatters, type OpenMatter } from './open'
import PartList from './PartList.vue'
import {
  alertOf, causeOf, gistOf, handlingOf, needOf, reportOf, resultWords, saidIn, sendersOf, titleOf, wordsOf,
} from './words'

const { t } = i18n.global

function stepsOf(x: OpenMatter): Step[] {
  const isFirstTaker = x.alerts.some((a) => a.acked_by === x.taker)
  return some<Step>(
    ...x.alerts.flatMap(historyOf),
    ...x.parts.map((p) => p.object === 'unit' && { at: p.since, text: kindName(p) }),
    ...x.parts.map((p) => p.object === 'report' && { at: p.since, text: t('queue.reported', { who: p.who ?? '' }) }),
    x.taker && !isFirstTaker && { at: x.taken_at, text: takenWords(x.taker) },
    x.safe && { at: x.safe, text: t('matter.safe') },
    ...(x.results ?? []).map((r) => ({ at: r.at, text: resultWords(r), testid: 'matter-result' })),
  ).sort((a, b) => (a.at ?? Number.MAX_SAFE_INTEGER) - (b.at ?? Number.MAX_SAFE_INTEGER))
}

function attrsOf(x: OpenMatter): Matter['attrs'] {
  const [alert, report, need] = [alertOf(x), reportOf(x), needOf(x)]
  if (report) return { 'data-testid': `task-${report.incident}` }
  if (alert) return { 'data-testid': `alert-${alert.id}`, 'data-state': alert.state }
  return { 'data-testid': need ? `need-${need.key}` : x.lead.kind === 'call_off' ? 'order-lifted' : 'texts' }
}

/** Where a person is who has raised no alert. */
function placeOf(x: OpenMatter) {
  const unit = x.parts.find((p) => p.object === 'unit' || p.kind === 'plea')?.unit
  const fix = unit && !reportOf(x) && useRecord().fixes.get(unit)
  if (fix) return h('div', [h(PlaceLink, { at: fix, marker: `u${unit}` })])
  return needOf(x) && h('div', { class: 'dim' }, t('alerts.no_place'))
}

const common = ({ id, lead, parts }: OpenMatter) => ({
  id, formerly: [...new Set([...parts.map(earlyID), ...some(lead.incident)])],
  since: lead.since, exercise: lead.exercise,
})

/** Any text may be a plea, so each is taken by itself, where it can be read whole. */
function gatheredRow(x: OpenMatter): Matter {
  const said = saidIn(x)
  const [texts, calls] = [said.filter((p) => p.object === 'message'), said.filter((p) => p.object === 'call')]
  const senders = sendersOf(said)
  const carrier = x.alerts.find((a) => a.state === 'raised')
  const [next, ...actions] = some<Action>(
    carrier && { label: t('queue.take'), testid: `alert-${carrier.id}-ack`, run: () => useAlerts().ack(carrier) },
    texts.length && { label: t('queue.open'), testid: 'texts-open', opens: true, run: () => useQueue().show(x.id) },
    texts.length && reply(texts[0]), callBack(calls),
    calls.length && { label: t('queue.call_log'), run: () => go('calls') },
  )
  const count = texts.reduce((n, p) => n + (p.count ?? 1), 0)
  return {
    ...common(x), ...standing(x.lead.kind, false), next, actions: actions.filter((a) => !a.opens),
    title: count ? t('queue.texts', count) : t('queue.missed', calls.length),
    marks: some<Mark>(...realMarks(x.lead), count && calls.length && { text: kindName(calls[0]) }),
    gist: senders.join('、') + (senders.length === 1 && count ? `：${wordsOf(texts[0])}` : ''),
    history: x.alerts.flatMap(historyOf), detail: () => h(PartList, { matter: x }),
    attrs: { 'data-testid': count ? 'texts' : 'missed-calls' },
  }
}

/** A row for each open matter, and one for the ordinary texts and missed calls together. */
export function useMatterRows(): Source {
  const [open, record, session, voice] = [useOpenMatters(), useRecord(), useSession(), useVoice()]
  const reachOf = useReach()
  // A further text sounds by its own event. These two have none.
  const outcomes = () => open.list.flatMap((x) => some(x.safe && `${x.id} ${x.safe}`, x.settled && `${x.id} settled`))
  watch(outcomes, (now, before) => { if (now.some((x) => !before.includes(x))) voice.tones.sound('message') })

  function row(x: OpenMatter): Matter {
    const [alert, title, handling] = [alertOf(x), titleOf(x), handlingOf(x)]
    const reach = alert && reachOf(alert)
    // That the sender hasn't heard of the taking comes first, since the dispatcher would otherwise rely on it.
    const cut = alert && reach && cutWords(alert, reach)
    const line = (words: string) => (reach?.unheard ? dotted(cut, words) : dotted(handling, words, cut))
    const group = x.waits && alert?.group ? record.nameOf(alert.group) : ''
    const fresh = x.waits || x.settled ? [] : x.unread
    const unit = alert?.unit ?? x.lead.unit
    const facts = alert ?? x.alerts.at(0)
    return {
      ...common(x), ...standing(x.lead.kind, !x.waits), ...actionsOf(x, reach), ...x.settled && { tone: 'waiting' },
      title, line: line(causeOf(x) || group), gist: line(gistOf(x) || group), history: stepsOf(x), attrs: attrsOf(x),
      marks: some(
        fresh.length && { text: t('matter.new_n', { n: fresh.length }), testid: 'matter-new' },
        x.safe && { text: t('matter.safe_mark'), testid: 'matter-safe' },
        x.alerts.some(fromEndedDevice) && { text: t('matter.no_replies'), testid: 'sender-no-replies' },
        unit && record.isGone(unit)
          ? { text: t('presence.revoked') }
          : alert && isPhoneOffline(alert) && { text: t('presence.offline'), testid: 'sender-offline' },
        ...realMarks(x.lead),
      ),
      news: some(x.safe && t('matter.safe'), x.settled && handling, x.lead.kind === 'call_off' && causeOf(x),
        ...fresh.filter((p) => p.kind === 'said').map(wordsOf)).map((news) => `${title}：${news}`).at(-1),
      detail: () => [
        h(PartList, { matter: x }), !alert && placeOf(x),
        facts && (alert || facts.state === 'raised') && h(AlertFacts, { alert: facts, reach: reachOf(facts) }),
      ],
      more: alert && session.has('talk_anywhere')
        ? () => h(FileButton, { thing: { kind: 'alert', key: alert.id }, title: dotted(title, alert.text) })
        : undefined,
    }
  }
  return { rows: () => open.list.map((x) => (isGathered(x) ? gatheredRow(x) : row(x))) }
}
