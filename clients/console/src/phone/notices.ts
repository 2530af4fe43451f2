import { defineStore } from 'pinia'
import { ref } from 'vue'
import { useLink } from '../session/link'
import { get, put } from '../wire/http'
import type { PushKey } from '../wire/types'

const STORAGE_KEY = 'guantong.notices'

/** open: only while the page runs in the background. push: also when it is closed. */
export type NoticeState = 'off' | 'denied' | 'open' | 'push'

/** An iPhone has notifications only for a page on its home screen. */
export const noticesPossible = (): boolean => 'Notification' in globalThis && !!navigator.serviceWorker

const decodeBase64URL = (base64url: string) => Uint8Array.from(atob(base64url.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0))

/** Returns the browser's subscription for this key. One for another key is useless: the site was set up anew. */
export async function subscription(manager: PushManager, key: string): Promise<PushSubscription> {
  const applicationServerKey = decodeBase64URL(key)
  const old = await manager.getSubscription()
  if (old && new Uint8Array(old.options.applicationServerKey ?? []).join() === applicationServerKey.join()) return old
  await old?.unsubscribe()
  return manager.subscribe({ userVisibleOnly: true, applicationServerKey })
}

/** Browser notifications and Web Push for urgent items, if the user has turned them on. */
export const useNotices = defineStore('notices', () => {
  const link = useLink()
  const wanted = (): boolean => noticesPossible() && localStorage.getItem(STORAGE_KEY) === 'on' && Notification.permission === 'granted'
  const state = ref<NoticeState>(wanted() ? 'open' : 'off')

  /** Browsers drop subscriptions without telling anybody, so the page renews its own whenever it is opened. */
  async function subscribe(): Promise<void> {
    try {
      const { key } = await get<PushKey>('/phones/push')
      if (!key) return
      const mine = await subscription((await navigator.serviceWorker.ready).pushManager, key)
      if (state.value !== 'open') return
      await put('/phones/push', mine.toJSON())
      state.value = 'push'
    } catch { /* without internet there is no push service, and the page says so */ }
  }
  link.on('up', () => { if (state.value === 'open') void subscribe() })

  async function turnOn(): Promise<void> {
    if (await Notification.requestPermission() !== 'granted') { state.value = 'denied'; return }
    localStorage.setItem(STORAGE_KEY, 'on')
    state.value = 'open'
    await subscribe()
  }
  /** The server forgets the subscription when the push service says that it is gone. */
  async function turnOff(): Promise<void> {
    localStorage.removeItem(STORAGE_KEY)
    state.value = 'off'
    const worker = await navigator.serviceWorker?.getRegistration('/m').catch(() => undefined)
    await worker?.pushManager?.getSubscription().then((s) => s?.unsubscribe()).catch(() => undefined)
  }

  /** Also takes back the notifications that the phone still shows. */
  async function wipe(): Promise<void> {
    await turnOff()
    const worker = await navigator.serviceWorker?.getRegistration('/m').catch(() => undefined)
    for (const shown of await worker?.getNotifications?.().catch(() => undefined) ?? []) shown.close()
  }

  /** The server pushes nothing to a page that is connected, so a hidden page shows the notification itself. */
  async function show(id: string, title: string, body: string): Promise<void> {
    if (!wanted() || document.visibilityState === 'visible') return
    await (await navigator.serviceWorker.ready).showNotification(title, { body, tag: id, icon: '/m-icon-192.png', requireInteraction: true })
  }
  return { state, turnOn, turnOff, wipe, show }
})
