import { i18n } from '../i18n'
import { useVideo } from '../video/store'
import type { CallInfo, ID } from '../wire/types'

const { t, te } = i18n.global

/** The ways in which pictures leave. Any other `sending` is the reason why they don't. */
const SENT = ['moving', 'slower', 'stills']

/** Pictures can pass, and somebody has taken the call. */
export const hasVideo = (c: CallInfo): boolean =>
  ['waiting', 'on'].includes(c.video?.state ?? '') && ['answered', 'held', 'in_group'].includes(c.state)

export interface VideoNote { text: string; warns: boolean }

/** A source that has left is no longer in the list, but the card must still name it. */
const lastNames = new Map<ID, string>()
function sourceName(id: ID): string {
  const name = useVideo().nameOf(id)
  if (name) lastNames.set(id, name)
  return lastNames.get(id) ?? t('calls.video.a_source')
}

/** What the far end is sent. */
export function sentNote({ video: v, away }: CallInfo): VideoNote {
  if (!v?.shown) return { text: t('calls.video.none_sent'), warns: false }
  const [name, how] = [sourceName(v.shown), away === 'silent' ? 'silent' : v.sending || 'not_yet']
  if (SENT.includes(how)) return { text: t(`calls.video.sending.${how}`, { name }), warns: how !== 'moving' }
  const why = te(`calls.video.why.${how}`) ? t(`calls.video.why.${how}`) : t('calls.video.why.other')
  return { text: t('calls.video.not_sent', { name, why }), warns: true }
}

/** What a call's card says about its video: what comes, and what is sent. */
export function videoNotes(c: CallInfo): VideoNote[] {
  if (!c.video) return []
  if (!hasVideo(c) && c.video.state === 'waiting') return [{ text: t('calls.video.state.offered'), warns: false }]
  const comes = { text: t(`calls.video.state.${c.video.state}`), warns: !['offered', 'on'].includes(c.video.state) }
  if (!hasVideo(c)) return [comes]
  return [comes, sentNote(c), ...c.video.exceeds ? [{ text: t('calls.video.exceeds'), warns: true }] : []]
}
