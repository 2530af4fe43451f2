import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import type { Alert } from '../wire/types'

/** A danger zone's alert is nobody's call for help. Other sites' alerts name no device, so their heading tells. */
export const ofZone = (a: Alert): boolean =>
  (a.device ? a.device.startsWith('zone ') : a.unit % 10000 === 0 && !!a.text?.startsWith('【危险区】'))

export const senderName = (a: Alert): string => (ofZone(a) ? i18n.global.t('alerts.zone') : useRecord().nameOf(a.unit))
