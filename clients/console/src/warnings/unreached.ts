import type { UnreachedLine } from '../delivery/delivery'
import type { Attempt, ID, Recipient, SilentSite, SiteTally, StalledSite } from '../wire/types'
import { peerWordsOf } from '../gateways/why'
import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useSites } from '../sites/store'
import { endedThere } from './delivery'
import { keyOf } from './recipients'
import { useWarnings } from './store'
import { failureOf, meansOf, word } from './words'

// The reason and the advice for each person, site and outlet that a notice doesn't reach.

const { t } = i18n.global

/** Says that another site calls a person, or why it no longer does. */
export function whoCalls(r: Recipient, notice: ID): string {
  const ended = useWarnings().silentOf(notice).find((s) => s.site === r.site && endedThere(s))
  if (ended) return `${ended.name} · ${word('unreached', ended.reason!)}`
  return t('warnings.board.other_site', { site: useSites().nameOf(r.site) })
}

const lastText = (r: Recipient): Attempt | undefined => r.attempts?.filter((a) => a.means === 'text' && a.outcome).pop()

/** The obstacle, which isn't the gateway if a text has left without some essentials, or its radio is off. */
function obstacleOf(r: Recipient): string {
  const reason = lastText(r)?.reason
  if (r.unreachable === 'text_failed' && reason === 'sms_cut') return 'text_cut'
  return r.unreachable === 'gateway_down' && reason === 'out_of_reach' ? reason : r.unreachable ?? ''
}

/** What the SMS operator said about the last text, if that text is why the person isn't reached. */
function operatorWords(r: Recipient): string | undefined {
  if (r.unreachable !== 'text_failed' && r.unreachable !== 'gateway_down') return undefined
  return peerWordsOf(lastText(r)?.detail)
}

const reasonFor = (r: Recipient): string =>
  [word('unreached', obstacleOf(r)), operatorWords(r)].filter(Boolean).join('：')

function adviceFor(r: Recipient, notice: ID): string {
  if (r.covered) return t('warnings.covered') // the deputy has confirmed
  if (r.site !== useSession().site?.number) return whoCalls(r, notice)
  const deputy = r.deputy ? ` · ${t('warnings.board.deputy', { name: useRecord().nameOf(r.deputy) })}` : ''
  return word('advice', operatorWords(r) ? 'text_refused' : obstacleOf(r)) + deputy
}

export const unreachedPerson = (r: Recipient, notice: ID = ''): UnreachedLine => ({
  key: keyOf(r), name: [r.name, r.duty].filter(Boolean).join(' '), reason: reasonFor(r),
  advice: adviceFor(r, notice),
})

export const unreachedSite = (s: SilentSite): UnreachedLine => ({
  key: `site-${s.site}`, name: t('warnings.whole_site', { name: s.name || s.site }),
  reason: word('unreached', s.reason ?? ''), advice: word('advice', endedThere(s) ? 'ended_there' : 'site'),
})

/** A site that has the warning, but hasn't yet reported which of its people it didn't reach. */
export const unlistedSite = (s: SiteTally): UnreachedLine => ({
  key: `site-${s.site}`, name: s.name || String(s.site), reason: t('warnings.unlisted', { n: s.listed - s.delivered }),
  advice: t('warnings.advice.unlisted'),
})

/** A site that has the warning, but has stopped sending it. */
export const stalledSite = (s: StalledSite): UnreachedLine => ({
  key: `site-${s.site}`, name: s.name || String(s.site), reason: t('warnings.stalled', { n: s.people }),
  advice: t('warnings.advice.unlisted'),
})

export const unreachedOutlet = (o: Attempt): UnreachedLine => ({
  key: `${o.means}-${o.via}`, name: meansOf(o), reason: failureOf(o),
  advice: word('advice', o.reason === 'order_followed' ? o.reason : o.means),
})

/** A member of a named group who belongs to another site. */
export const foreignMember = (u: { number: number; name: string }): UnreachedLine => ({
  key: u.number, name: u.name, reason: t('warnings.foreign'), advice: t('warnings.advice.foreign'),
})
