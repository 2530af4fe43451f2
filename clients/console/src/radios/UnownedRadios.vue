<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import { compact } from '../input/text'
import { useSession } from '../session/store'
import LongList from '../ui/LongList.vue'
import Modal from '../ui/Modal.vue'
import { useReading } from '../warnings/reading'
import type { List, Radio } from '../wire/types'
import { digitsOf } from './number'
import OwnerDialog from './OwnerDialog.vue'
import RadioRow from './RadioRow.vue'

/** The button for the radios that were heard and have no owner, and their list. A call closes it, to free the talk key. */
const session = useSession()
const { value: list, failed } = useReading<List<Radio>>(() => '/radios')
const open = ref(false)
const text = ref('')
const giving = shallowRef<Radio>()
const count = computed(() => list.value?.items?.length ?? 0)
/** The server lists the latest first. Here a row keeps its place, so that a click doesn't hit another radio. */
const shown = computed(() => (list.value?.items ?? [])
  .filter((r) => digitsOf(r).toLowerCase().includes(compact(text.value).toLowerCase()))
  .sort((a, b) => (digitsOf(a) < digitsOf(b) ? -1 : 1)))
</script>

<template>
  <button v-if="count" data-testid="unowned-open" @click="open = true">{{ $t('radios.unowned') }} {{ count }}</button>
  <OwnerDialog v-if="giving" :radio="giving" @close="giving = undefined" />
  <Modal v-else-if="open" :title="$t('radios.unowned')" @close="open = false">
    <div class="col">
      <p class="dim">{{ $t(session.has('admin_objects') ? 'radios.unowned_hint' : 'radios.unowned_ask_admin') }}</p>
      <input v-model="text" type="search" autofocus :placeholder="$t('radios.find')" :aria-label="$t('radios.find')" />
      <p v-if="failed" class="bad" role="status">{{ failed }}</p>
      <div class="scroll">
        <LongList v-slot="{ row: r }" :rows="shown" :by="digitsOf" :height="70">
          <RadioRow :radio="r" :stale="!!failed" class="line" @called="open = false">
            <button v-if="session.has('admin_objects')" class="small" data-testid="radio-give" @click="giving = r">
              {{ $t('radios.give') }}
            </button>
          </RadioRow>
        </LongList>
        <p v-if="!shown.length" class="empty">{{ $t('people.none') }}</p>
      </div>
    </div>
  </Modal>
</template>

<style scoped>
p { margin: 0; }
.scroll { max-height: 50vh; }
.line { padding: var(--space-2) 0 var(--space-1); border-top: 1px solid var(--line); }
</style>
