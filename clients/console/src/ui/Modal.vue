<script setup lang="ts">
import { onMounted, onUnmounted, ref } from 'vue'
import { useBodyClass, useEvent, useWindow } from './element'
import Icon from './Icon.vue'
import { focusSafely, offerFocus } from './focus'
/** long: the buttons stay in sight on a low screen. */
defineProps<{ title: string; wide?: boolean; long?: boolean }>()
const emit = defineEmits<{ close: [] }>()
const dialog = ref<HTMLElement>()
useBodyClass('with-dialog')
const { document } = useWindow()
const opener = document.activeElement
// Not a native modal dialog, because the alerts above and the talk key below must stay usable. Escape is
// handled by the window, since the focused element may have disappeared.
const isTopmost = () => dialog.value?.parentElement === document.querySelector('#dialogs')?.lastElementChild
function closeOnEscape(e: KeyboardEvent) {
  if (e.key === 'Escape' && !e.defaultPrevented && isTopmost()) {
    e.preventDefault()
    emit('close')
  }
}
useEvent('keydown', closeOnEscape)
/** Returns the focus to where it was, unless somebody has moved it. */
onUnmounted(() => {
  const focusMoved = !!document.activeElement && document.activeElement !== document.body
  if (focusMoved) return
  if (opener instanceof HTMLElement && opener !== document.body && opener.isConnected) focusSafely(opener)
})
onMounted(() => {
  const first = dialog.value?.querySelector<HTMLElement>('[autofocus], input:not([type=checkbox]), textarea')
  offerFocus(first)
  if (!first || document.activeElement !== first) offerFocus(dialog.value) // an element in a closed <details> takes no focus
})
</script>

<template>
  <Teleport :to="document.querySelector('#dialogs') ?? '#dialogs'">
    <div class="veil" @click.self="emit('close')">
      <section ref="dialog" class="dialog" :class="{ wide, long }" role="dialog" tabindex="-1" :aria-label="title">
        <header class="row">
          <h2 class="grow">{{ title }}</h2>
          <button class="plain noprint" :aria-label="$t('ui.close')" @click="emit('close')">
            <Icon name="close" />
          </button>
        </header>
        <div class="body"><slot /></div>
        <footer v-if="$slots.actions" class="row noprint"><slot name="actions" /></footer>
      </section>
    </div>
  </Teleport>
</template>

<style scoped>
.veil { position: absolute; inset: 0; z-index: 30; background: var(--veil); display: grid; place-items: center; padding: .4rem; }
.dialog {
  border: 1px solid var(--line); border-radius: .7rem; background: var(--panel); color: var(--text); padding: 1rem;
  width: min(34rem, 100%); max-height: 100%;
  overflow: auto; outline: none;
}
.dialog.wide { width: min(64rem, 100%); }
.body { margin: .8rem 0; }
footer { justify-content: flex-end; }
.long > footer { position: sticky; bottom: -1rem; margin-bottom: -1rem; padding: .5rem 0; background: var(--panel); }
@media print {
  .veil { position: static; display: block; background: none; padding: 0; }
  .veil:not(:last-child) { display: none; }
  .dialog { position: static; width: auto; max-height: none; border: 0; overflow: visible; }
}
</style>
