import { defineStore } from 'pinia'
import { ref } from 'vue'

const UPDATE_CHECK_MS = 3600e3

/** The service worker's cached copy of this page, which lets it open offline. */
export const useSaved = defineStore('saved', () => {
  /** A newer version is cached. It is used from the next load on, so that no draft is lost. */
  const fresh = ref(false)
  /** The user has clicked past a certificate warning, so the browser keeps no copy. */
  const untrusted = ref(false)
  /** Asks the worker to replace the copy if the page or the list of nodes has changed. */
  function renew(): void { void navigator.serviceWorker?.ready.then((r) => r.active?.postMessage('look')) }
  function begin(): void {
    const worker = navigator.serviceWorker
    if (!worker) return
    worker.addEventListener('message', (e) => { if (e.data === 'fresh') fresh.value = true })
    void worker.register('/m-worker.js', { scope: '/m' }).then(() => {
      setInterval(renew, UPDATE_CHECK_MS)
      renew()
    }).catch((e: unknown) => { untrusted.value = /certificate/i.test(String(e)) })
  }
  return { fresh, untrusted, begin, renew }
})
