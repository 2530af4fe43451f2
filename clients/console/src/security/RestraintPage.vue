<script setup lang="ts">
import { computed, ref } from 'vue'
import EmergencyButton from '../floor/EmergencyButton.vue'
import { useRecord } from '../record/store'
import { reasonText } from '../ui/fault'
import PasswordPage from './PasswordPage.vue'
import RenewDialog from '../session/RenewDialog.vue'
import { useSession } from '../session/store'
import TwoFactor from '../session/TwoFactor.vue'

/** Replaces the desk while all rights are withheld. Dispatchers never get it. */
const session = useSession()
const record = useRecord() // it has only the alerts that this page has raised
const why = computed(() => session.me?.restraint)
const renewing = ref(false)
</script>

<template>
  <main data-testid="restraint">
    <section>
      <PasswordPage v-if="why === 'password_expired'" />
      <div v-else class="panel form">
        <h2>{{ reasonText(why ?? '') }}</h2>
        <TwoFactor v-if="why === 'second_factor_needed'" open />
        <button v-else-if="why !== 'admin_address'" class="primary" @click="renewing = true">
          {{ $t('security.go_on') }}
        </button>
        <button @click="session.logout()">{{ $t('ui.logout') }}</button>
      </div>
      <div id="dialogs"></div>
    </section>
    <p v-if="record.alerts.size" role="status">{{ $t('security.alert_sent') }}</p>
    <EmergencyButton />
    <RenewDialog v-if="renewing" @close="renewing = false" />
  </main>
</template>

<style scoped>
main { flex: 1; display: grid; grid-template-rows: 1fr; justify-items: center; padding-bottom: 2rem; }
section { position: relative; width: 100%; display: grid; place-content: center; }
.panel { width: min(30rem, 92vw); padding: 1.6rem; }
</style>
