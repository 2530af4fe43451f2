import { i18n } from '../i18n'
import type { VideoSource } from '../wire/types'

const { t, te } = i18n.global

/** A newer site may name a fault that this page doesn't know. */
const known = (fault: string): string => (te(`gateways.fault.${fault}`) ? fault : 'no_pictures')

const lacking = new Map<string, boolean>() // asking the browser is slow
/** Whether this browser's WebRTC lacks a decoder for a codec. */
function lacksDecoder(codec: string): boolean {
  if (!lacking.has(codec) && typeof RTCRtpReceiver !== 'undefined') {
    const decoders = RTCRtpReceiver.getCapabilities('video')?.codecs
    lacking.set(codec, !!decoders && !decoders.some((c) => c.mimeType.toLowerCase() === `video/${codec}`))
  }
  return lacking.get(codec) === true
}

/** Says in a few words why a source can't be shown here, or not well. It is empty if it can. */
export function markOf(s: VideoSource): string {
  if (s.fault) return t(`gateways.fault.${known(s.fault)}`)
  return s.online && s.codec && lacksDecoder(s.codec) ? t('video.not_here') : ''
}

/** A source's fault with its remedy, in the words of the page Health. */
export const explainFault = (fault: string): string =>
  `${t(`gateways.fault.${known(fault)}`)} · ${t(`gateways.todo.${known(fault)}`)}`
