// Leaves in this browser what the console would after a log-in, or the phone's page after its enrolment.

/** @type {{ user: string, token: string, groups: number[], phone: { id: string } | null }} */
const login = JSON.parse(document.body.dataset.login ?? '')

const stored = (/** @type {string} */ key) => JSON.parse(localStorage.getItem(`guantong.${key}`) ?? '{}')
/** @type {(key: string, value: object) => void} */
const store = (key, value) => localStorage.setItem(`guantong.${key}`, JSON.stringify(value))

const locale = new URLSearchParams(location.search).get('lang') === 'zh' ? 'zh-CN' : 'en'
store('settings', { notify_hinted: true, ...stored('settings'), locale })

if (login.phone) {
  if (stored('phone').id !== login.phone.id) {
    store('phone', login.phone)
    localStorage.setItem('guantong.new_phone', '')
    localStorage.setItem('guantong.place', 'off') // the visitor isn't on the island
  }
  location.replace('/m')
} else {
  const talks = login.groups.map((group, i) => [group, { listen: true, selected: i === 0, volume: 1, side: 'both' }])
  store(`talks.${login.user}`, { ...Object.fromEntries(talks), ...stored(`talks.${login.user}`) })
  // The server answers with the session's cookie. It needs the Origin, which the policy no-referrer would hide.
  const headers = { Authorization: `Bearer ${login.token}` }
  await fetch('/api/v1/me/token', { method: 'POST', headers, referrerPolicy: 'origin' })
  location.replace('/')
}
