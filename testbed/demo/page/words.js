const wanted = new URLSearchParams(location.search).get('lang') ?? navigator.language
export const lang = wanted.startsWith('zh') ? 'zh' : 'en'

/** @type {(zh: string, en: string) => string} */
export const t = (zh, en) => (lang === 'zh' ? zh : en)

/** @type {Record<Bearer, string>} */
export const bearerNames = {
  fibre: t('光纤', 'Fibre'),
  mobile: '4G',
  satellite: t('卫星', 'Satellite'),
  shortwave: t('短波', 'Shortwave'),
  beidou: t('北斗', 'Beidou'),
  stick: t('U盘', 'Stick'),
}

/** @type {(value: number, unit: string) => string} */
export function amount(value, unit) {
  const step = value >= 1e6 ? 2 : value >= 1e3 ? 1 : 0
  return `${Number((value / 1000 ** step).toPrecision(3))} ${['', 'k', 'M'][step]}${unit}`
}

/** @param {number} ms */
export function duration(ms) {
  const seconds = Math.max(0.1, ms / 1000)
  if (seconds >= 120) return `${Math.round(seconds / 60)} ${t('分钟', 'min')}`
  return `${Number(seconds.toFixed(seconds < 3 ? 1 : 0))} ${t('秒', 's')}`
}
