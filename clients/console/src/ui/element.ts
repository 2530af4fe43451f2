import { inject, onMounted, onUnmounted, reactive, type InjectionKey, type Ref } from 'vue'

type Events = WindowEventMap & DocumentEventMap

export const hostWindow: InjectionKey<typeof window> = Symbol('window')
/** The window that shows the calling component: this one, or one on a second monitor. */
export const useWindow = (): typeof window => inject(hostWindow, window)

/** Listens to an event while the component is on the page. */
export function useEvent<K extends keyof Events>(
  type: K, f: (e: Events[K]) => void, on: EventTarget = useWindow(),
): void {
  onMounted(() => on.addEventListener(type, f as EventListener))
  onUnmounted(() => on.removeEventListener(type, f as EventListener))
}

const bodyClassUsers = reactive(new Map<string, number>())
export const hasBodyClass = (name: string): boolean => !!bodyClassUsers.get(name)

/** Gives the body a class while the component is on the page, for styles of the elements around it. */
export function useBodyClass(name: string): void {
  const count = (change: number) => {
    const users = (bodyClassUsers.get(name) ?? 0) + change
    bodyClassUsers.set(name, users)
    document.body.classList.toggle(name, users > 0)
  }
  onMounted(() => count(1))
  onUnmounted(() => count(-1))
}

/** Calls f with the size of a component's element, at first and after each change. */
export function useSize(element: Ref<HTMLElement | undefined>, f: (size: DOMRectReadOnly) => void): void {
  const host = useWindow()
  let observer: ResizeObserver | undefined
  onMounted(() => {
    observer = new host.ResizeObserver(([entry]) => f(entry.contentRect))
    observer.observe(element.value!)
  })
  onUnmounted(() => observer?.disconnect())
}
