<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import LongList from '../ui/LongList.vue'
import { stamp } from '../ui/time'
import type { ID } from '../wire/types'
import EntryLine from './EntryLine.vue'
import FileButton from './FileButton.vue'
import type { Line } from './lines'
import { kindName } from './lines'
import { useDuty } from './store'

/** The lines of a log. In an incident (removable) a thing can be taken out; elsewhere it can be filed. */
defineProps<{ lines: Line[]; removable?: boolean }>()
const emit = defineEmits<{ remove: [line: Line]; changed: [] }>()
const { t } = useI18n()
const duty = useDuty()
const correcting = ref<ID>()
</script>

<template>
  <table>
    <thead>
      <tr>
        <th class="t">{{ $t('ui.time') }}</th><th class="k">{{ $t('log.kind') }}</th><th>{{ $t('log.what') }}</th>
        <th class="b">{{ $t('duty.by') }}</th><th class="noprint"></th>
      </tr>
    </thead>
    <LongList tag="tbody" :rows="lines" :by="(l: Line) => l.id"><template #default="{ row: l }">
      <tr :class="l.kind" :data-testid="`line-${l.thing?.key ?? l.id}`">
        <td>{{ stamp(l.at) }}</td><td>{{ kindName(l.kind) }}</td>
        <td><b v-if="l.entry?.corrects">{{ $t('duty.correction') }}</b><s v-if="l.struck">{{ l.text }}</s><template v-else>{{ l.text }}</template>
          <EntryLine
            v-if="correcting === l.entry?.id && l.entry" :corrects="l.entry.id" focus
            @written="(all) => { if (all) correcting = undefined; emit('changed') }"
          /></td>
        <td>{{ l.by }}</td>
        <td class="noprint acts">
          <button
            v-if="duty.writes && l.kind === 'note' && !l.struck" class="plain small" :data-testid="`correct-${l.entry?.id}`"
            @click="correcting = correcting === l.entry?.id ? undefined : l.entry?.id"
          >
            {{ t('duty.correct') }}
          </button>
          <button v-if="removable && duty.writes && l.thing && l.kind !== 'incident'" class="plain small" @click="emit('remove', l)">
            {{ $t('duty.unfile') }}
          </button>
          <FileButton v-else-if="!removable && l.thing && l.kind !== 'incident'" :thing="l.thing" :title="l.text" />
        </td>
      </tr>
    </template></LongList>
  </table>
  <p v-if="!lines.length" class="empty">{{ $t('log.none') }}</p>
</template>

<style scoped>
.t { width: 6rem; } .k { width: 6rem; } .b { width: 6rem; }
.acts { width: 1%; white-space: nowrap; text-align: right; } s { color: var(--dim); }
td:first-child { white-space: nowrap; }
</style>
