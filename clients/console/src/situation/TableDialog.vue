<script setup lang="ts">
import { shallowRef } from 'vue'
import { useBodyClass, useWindow } from '../ui/element'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import Modal from '../ui/Modal.vue'
import { get } from '../wire/http'
import type { SituationSheet } from '../wire/types'
import TableSheet from './TableSheet.vue'

/** Lets a dispatcher print the large screen's table, since that screen seldom has a printer. */
const emit = defineEmits<{ close: [] }>()
const sheet = shallowRef<SituationSheet>()
const read = () => attempt(async () => { sheet.value = await get<SituationSheet>('/situation/table') })
void read().then((done) => done || emit('close'))
useBodyClass('with-table')
const ownWindow = useWindow()
const print = () => ownWindow.print()
</script>

<template>
  <Modal :title="$t('situation.table.open')" wide long @close="emit('close')">
    <TableSheet v-if="sheet" :sheet="sheet" />
    <p v-else class="empty">{{ $t('ui.loading') }}</p>
    <template #actions>
      <button class="primary" data-testid="table-print" :disabled="!sheet" @click="print">
        <Icon name="print" /> {{ $t('ui.print') }}
      </button>
    </template>
  </Modal>
</template>

<style>
@media print { .with-table .dialog > header { display: none !important; } }
</style>
