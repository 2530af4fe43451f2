<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import Icon from '../ui/Icon.vue'
import ActionButton from './ActionButton.vue'
import type { Action, Matter } from './matter'
import MatterAge from './MatterAge.vue'
import { useQueue } from './store'

/** What every row shows. `open` cuts no text, `flat` puts it all on one line, and `brief` omits line and age. */
const { matter, open, brief } = defineProps<{ matter: Matter; open?: boolean; flat?: boolean; brief?: boolean }>()
const { t } = useI18n()
const whole = computed(() => open || (matter.readFirst && !brief))
const line = computed(() => (open ? matter.line : matter.gist ?? matter.line))
const next = computed((): Action | undefined => {
  if (matter.readFirst && brief) return { label: t('queue.open'), run: () => { useQueue().show(matter.id) } }
  return open && matter.next?.opens ? undefined : matter.next
})
</script>

<template>
  <div class="head" :class="[matter.tone, { whole, flat }]">
    <div class="words grow">
      <div class="title" :class="{ crowded: !flat && (matter.marks?.length ?? 0) > 1 }">
        <Icon v-if="matter.tone === 'life'" name="siren" class="pulse" />
        <i v-if="matter.colour" class="colour" :class="`tint-${matter.colour}`"></i>
        <span v-if="matter.exercise" class="chip exercise" :title="matter.exercise">{{ $t('queue.exercise') }}</span>
        <b class="ellipsis">{{ matter.title }}</b>
        <span v-for="m in matter.marks" :key="m.text" class="chip" :data-testid="m.testid">{{ m.text }}</span>
        <MatterAge v-if="!brief" :since="matter.since" :due="matter.due" />
      </div>
      <small v-if="line && !brief" class="line ellipsis">{{ line }}</small>
    </div>
    <!-- A new action is a new button, which ignores the second half of a double click. -->
    <ActionButton v-if="next" :key="next.label" :action="next" class="next" />
  </div>
</template>

<style scoped>
.head {
  display: flex; gap: var(--space-2); align-items: center; min-height: 3.3rem; padding: .3rem var(--space-3) .3rem .55rem;
  border-left: .25rem solid transparent; background: var(--panel);
}
.taken { border-color: var(--accent); } .waiting { border-color: var(--amber); }
.life { background: var(--alarm); color: var(--alarm-ink); }
.title { display: flex; gap: .35rem; align-items: center; min-width: 0; } .title > :not(b) { flex: none; }
.crowded { flex-wrap: wrap; } .crowded b { flex: 1 1 60%; }
small { color: var(--dim); font-size: var(--type-small); } .life small { color: inherit; }
.line { display: block; }
.whole .line { max-height: 7.25em; overflow-y: auto; }
.head:not(.flat) b, .whole .line { white-space: pre-line; overflow-wrap: anywhere; }
.colour { width: .7rem; height: .7rem; border-radius: .15rem; background: var(--tint); }
.chip { padding: 0 .4rem; color: var(--text); font-size: var(--type-tiny); font-weight: 600; }
.exercise { background: var(--drill); color: var(--drill-ink); }
.next { flex: none; min-width: 3.6rem; min-height: 2rem; font-weight: 600; }
.life .next { background: var(--alarm-ink); color: var(--alarm); }
.life :focus-visible { outline-color: var(--alarm-ink); }
.flat { min-height: 2.4rem; padding-top: 0; padding-bottom: 0; } .flat .next { min-height: 1.8rem; }
.flat.waiting { background: var(--wait-bg); }
.flat .words { display: flex; gap: var(--space-3); align-items: center; } .flat .line { flex: 1 1 0; }
</style>
