<?xml version="1.0" encoding="UTF-8"?>
<!-- The same camera is asked for its catalogue (GB/T 28181 §9.5), which it sends as a MESSAGE of its own; and it is called for its pictures (§9.2). -->
<scenario name="answers">
<recv request="MESSAGE" optional="true" next="1">
  <action>
    <ereg regexp="&lt;SN&gt;([0-9]+)" search_in="body" assign_to="element,sn"/>
    <ereg regexp="&lt;CmdType&gt;Catalog" search_in="body" assign_to="catalogue"/>
  </action>
</recv>
<recv request="SUBSCRIBE" optional="true" next="2"></recv>
<recv request="INVITE">
  <action><ereg regexp="y=([0-9]{10})" search_in="body" check_it="true" assign_to="line,ssrc"/></action>
</recv>
<send retrans="500"><![CDATA[
SIP/2.0 200 OK
[last_Via:]
[last_From:]
[last_To:];tag=[call_number]
[last_Call-ID:]
[last_CSeq:]
Contact: <sip:[service]@[local_ip]:[local_port]>
Content-Type: application/sdp
Content-Length: [len]

v=0
o=[service] 0 0 IN IP4 [local_ip]
s=Play
c=IN IP4 [local_ip]
t=0 0
m=video [media_port] RTP/AVP 96
a=rtpmap:96 PS/90000
a=sendonly
y=[$ssrc]
]]></send>
<recv request="ACK"></recv>
<recv request="BYE"></recv>
<send next="9"><![CDATA[
SIP/2.0 200 OK
[last_Via:]
[last_From:]
[last_To:]
[last_Call-ID:]
[last_CSeq:]
Content-Length: 0

]]></send>

<label id="1"/>
<send><![CDATA[
SIP/2.0 200 OK
[last_Via:]
[last_From:]
[last_To:];tag=[call_number]
[last_Call-ID:]
[last_CSeq:]
Content-Length: 0

]]></send>
<nop test="catalogue" next="3"></nop>
<nop next="9"></nop>

<label id="3"/>
<send retrans="500"><![CDATA[
MESSAGE sip:[platform]@[remote_ip]:[remote_port] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];rport;branch=[branch]
From: <sip:[service]@[domain]>;tag=c[call_number]
To: <sip:[platform]@[domain]>
Call-ID: [call_id]
CSeq: 22 MESSAGE
Content-Type: Application/MANSCDP+xml
Max-Forwards: 70
Content-Length: [len]

<?xml version="1.0" encoding="GB2312"?>
<Response>
<CmdType>Catalog</CmdType>
<SN>[$sn]</SN>
<DeviceID>[service]</DeviceID>
<SumNum>1</SumNum>
<DeviceList Num="1">
<Item>
<DeviceID>[service]</DeviceID>
<Name>sipp</Name>
<Manufacturer>sipp</Manufacturer>
<Status>ON</Status>
</Item>
</DeviceList>
</Response>
]]></send>
<recv response="200" next="9"></recv>

<label id="2"/>
<send><![CDATA[
SIP/2.0 200 OK
[last_Via:]
[last_From:]
[last_To:];tag=[call_number]
[last_Call-ID:]
[last_CSeq:]
Expires: 3600
Content-Length: 0

]]></send>

<label id="9"/>
<nop></nop>
<Reference variables="element,line"/>
</scenario>
