<?xml version="1.0" encoding="UTF-8"?>
<!-- A camera registers (GB/T 28181 §9.1), gives a sign of life (§9.6) and raises an alarm (§9.4). -->
<scenario name="speaks">
<send retrans="500"><![CDATA[
REGISTER sip:[platform]@[remote_ip]:[remote_port] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];rport;branch=[branch]
From: <sip:[service]@[domain]>;tag=[call_number]
To: <sip:[service]@[domain]>
Call-ID: [call_id]
CSeq: 1 REGISTER
Contact: <sip:[service]@[local_ip]:[local_port]>
Max-Forwards: 70
Expires: 3600
Content-Length: 0

]]></send>
<recv response="401" auth="true"></recv>
<send retrans="500"><![CDATA[
REGISTER sip:[platform]@[remote_ip]:[remote_port] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];rport;branch=[branch]
From: <sip:[service]@[domain]>;tag=[call_number]
To: <sip:[service]@[domain]>
Call-ID: [call_id]
CSeq: 2 REGISTER
Contact: <sip:[service]@[local_ip]:[local_port]>
[authentication]
Max-Forwards: 70
Expires: 3600
Content-Length: 0

]]></send>
<recv response="200"></recv>
<send retrans="500"><![CDATA[
MESSAGE sip:[platform]@[remote_ip]:[remote_port] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];rport;branch=[branch]
From: <sip:[service]@[domain]>;tag=[call_number]
To: <sip:[platform]@[domain]>
Call-ID: alive///[call_id]
CSeq: 20 MESSAGE
Content-Type: Application/MANSCDP+xml
Max-Forwards: 70
Content-Length: [len]

<?xml version="1.0" encoding="GB2312"?>
<Notify>
<CmdType>Keepalive</CmdType>
<SN>1</SN>
<DeviceID>[service]</DeviceID>
<Status>OK</Status>
</Notify>
]]></send>
<recv response="200"></recv>
<send retrans="500"><![CDATA[
MESSAGE sip:[platform]@[remote_ip]:[remote_port] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];rport;branch=[branch]
From: <sip:[service]@[domain]>;tag=[call_number]
To: <sip:[platform]@[domain]>
Call-ID: alarm///[call_id]
CSeq: 21 MESSAGE
Content-Type: Application/MANSCDP+xml
Max-Forwards: 70
Content-Length: [len]

<?xml version="1.0" encoding="GB2312"?>
<Notify>
<CmdType>Alarm</CmdType>
<SN>2</SN>
<DeviceID>[service]</DeviceID>
<AlarmPriority>1</AlarmPriority>
<AlarmMethod>2</AlarmMethod>
<AlarmTime>2026-08-01T08:00:00</AlarmTime>
<AlarmDescription>sipp</AlarmDescription>
</Notify>
]]></send>
<recv response="200"></recv>
</scenario>
