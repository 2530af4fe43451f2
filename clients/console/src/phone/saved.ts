import { defineStore } from 'pinia'
import { ref } from 'vue'

/** How often an open page asks whether there is a newer one. */
const EVERY_MS = 3600e3

/** The copy of this page that the phone keeps, by which it opens without a network. */
export const useSaved = defineStore('saved', () => {
  /** A newer page has come; it is shown from the next time on, so that nothing is lost that is being written. */
  const fresh = ref(false)
  /** The user has clicked past a certificate warning, so the browser keeps no copy. */
  const untrusted = ref(false)
  /** Has the copy replaced if the server's page, or the nodes that it may reach, have changed. */
  function renew(): void { void navigator.serviceWorker?.ready.then((r) => r.active?.postMessage('look')) }
  function begin(): void {
    const worker = navigator.serviceWorker
    if (!worker) return
    worker.addEventListener('message', (e) => { if (e.data === 'fresh') fresh.value = true })
    void worker.register('/m-worker.js', { scope: '/m' }).then(() => {
      setInterval(renew, EVERY_MS)
      renew()
    }).catch((e: unknown) => { untrusted.value = /certificate/i.test(String(e)) })
  }
  return { fresh, untrusted, begin, renew }
})
